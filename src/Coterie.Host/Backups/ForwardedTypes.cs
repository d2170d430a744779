using System.Runtime.CompilerServices;
using Coterie.Host.Backups;

// Version 0.11.0 had these types in this assembly. Programs that were compiled against it still find them.
[assembly: TypeForwardedTo(typeof(BackupJson))]
[assembly: TypeForwardedTo(typeof(BackupProgress))]
[assembly: TypeForwardedTo(typeof(BackupRequest))]
[assembly: TypeForwardedTo(typeof(LackingRange))]
[assembly: TypeForwardedTo(typeof(NodeBackup))]
[assembly: TypeForwardedTo(typeof(PartProgress))]
[assembly: TypeForwardedTo(typeof(RangeGap))]
[assembly: TypeForwardedTo(typeof(RestoreProgress))]
[assembly: TypeForwardedTo(typeof(RestoreRequest))]
[assembly: TypeForwardedTo(typeof(RunBegun))]
[assembly: TypeForwardedTo(typeof(TableProgress))]
