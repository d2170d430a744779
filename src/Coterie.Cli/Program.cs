using System.CommandLine;
using Coterie.Cli.Backups;
using Coterie.Cli.Bench;
using Coterie.Cli.Certificates;
using Coterie.Cli.Cql;
using Coterie.Cli.Dev;
using Coterie.Cli.Formats;
using Coterie.Cli.Lab;
using Coterie.Cli.Members;
using Coterie.Cli.Migrate;
using Coterie.Cli.Quorum;
using Coterie.Cli.Repair;
using Coterie.Cli.Roles;
using Coterie.Cli.Snapshots;
using Coterie.Cli.Start;
using Coterie.Cli.Status;
using Coterie.Cli.Undrop;

var root = new RootCommand("Coterie: a leaderless database that speaks CQL")
{
    DevCommand.Create(),
    StartCommand.Create(),
    StartCommand.CreateReplace(),
    StartCommand.CreateCheck(),
    StatusCommand.Create(),
    RingCommand.Create(),
    LeaveCommand.Create(),
    RemoveCommand.Create(),
    TakeOverCommand.Create(),
    RepairCommand.Create(),
    SnapshotCommand.Create(),
    UndropCommand.Create(),
    BackupCommand.Create(),
    RestoreCommand.Create(),
    FormatCommand.Create(),
    QuorumCommand.Create(),
    CqlCommand.Create(),
    RoleCommand.Create(),
    AccessKeyCommand.Create(),
    CertCommand.Create(),
    MigrateCommand.Create(),
    BenchCommand.Create(),
    LabCommand.Create(),
    LimitCommands.CreateNode(),
    LimitCommands.CreateEcho(),
};

// Long-running commands handle Ctrl-C and SIGTERM themselves, so that they can drain.
return await root.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null });
