using Coterie.Bench;

// dotnet run --configuration Release --project bench/Coterie.Bench -- CASE [NUMBER]
var number = args.Length > 1 ? int.Parse(args[1], System.Globalization.CultureInfo.InvariantCulture) : (int?)null;
switch (args.FirstOrDefault())
{
    case "marks":
        await MarkingCase.RunAsync(number ?? 9);
        break;
    case "survey":
        await SurveyCase.RunAsync();
        break;
    case "drift":
        await DriftCase.RunAsync(number ?? 1_000_000, onePartition: false);
        break;
    case "drift-one-partition":
        await DriftCase.RunAsync(number ?? 1_000_000, onePartition: true);
        break;
    case "refill":
        await RefillCase.RunAsync(number ?? 2_000_000);
        break;
    case "join":
        await JoinCase.RunAsync(number ?? 2_000_000);
        break;
    case "restore":
        await RestoreCase.RunAsync(number ?? 2_000_000);
        break;
    case "ingest":
        await IngestCase.RunAsync(number ?? 3_000_000);
        break;
    case "upload":
        await UploadCase.RunAsync(number ?? 5_000_000);
        break;
    case "grow":
        await GrowCase.RunAsync(number ?? 100_000);
        break;
    case "steady":
        await SteadyCase.RunAsync(number ?? 300);
        break;
    case "handoff":
        await HandoffCase.RunAsync(number ?? 100_000);
        break;
    case "staleness":
        await StalenessCase.RunAsync();
        break;
    case "regions":
        await RegionsCase.RunAsync(number ?? 100_000);
        break;
    case "idle":
        await IdleCase.RunAsync(number ?? 20);
        break;
    case "conditional":
        await ConditionalCase.RunAsync(number ?? 2, args[Math.Min(2, args.Length)..]);
        break;
    case "release":
        await ReleaseCase.RunAsync(Math.Max(1, number ?? 8), args[Math.Min(2, args.Length)..]);
        break;
    case "light":
        await LightLoadCase.RunAsync(Math.Max(1, number ?? 6), args[Math.Min(2, args.Length)..]);
        break;
    case "scattered":
        await ScatteredCase.RunAsync(number ?? 3_000_000, args[Math.Min(2, args.Length)..]);
        break;
    case "upkeep":
        await UpkeepCase.RunAsync(Math.Max(1, number ?? 15), args[Math.Min(2, args.Length)..]);
        break;
    case "beyond-memory":
        await BeyondMemoryCase.RunAsync(number ?? 30_000_000);
        break;
    case "new-replica":
        await NewReplicaCase.RunAsync(number ?? 1_000_000);
        break;
    case "start":
        await StartCase.RunAsync(Math.Max(1, number ?? 11));
        break;
    case "sweep":
        await SweepCase.RunAsync(number ?? 1_200_000);
        break;
    case "anti-entropy":
        await AntiEntropyCase.RunAsync(number ?? 2_000_000);
        break;
    case "count":
        await CountCase.RunAsync(number ?? 1_000_000);
        break;
    case "memory":
        await MemoryCase.RunAsync(number ?? 1_000_000);
        break;
    case "scale":
        await ScaleCase.RunAsync(number ?? 20_000_000);
        break;
    case "index":
        await IndexCase.RunAsync(number ?? 1_000_000);
        break;
    case "size":
        await SizeCase.RunAsync();
        break;
    case "values":
        await ValuesCase.RunAsync();
        break;
    case "disk":
        await DiskCase.RunAsync(number ?? 400_000);
        break;
    case "events":
        await EventsCase.RunAsync(number ?? 60);
        break;
    case "expiry":
        await ExpiryCase.RunAsync(number ?? 600_000, isText: args.Contains("text"), isReplicaAway: args.Contains("away"));
        break;
    case "compression":
        await CompressionCase.RunAsync(number ?? 2_000_000, isText: !args.Contains("random"));
        break;
    case "background":
        await BackgroundCase.RunAsync(number ?? 1_000_000);
        break;
    case "day":
        await DayCase.RunAsync(number ?? 60);
        break;
    case "tls":
        await TlsCase.RunAsync(number ?? 4);
        break;
    case "dynamodb":
        await DynamoCase.RunAsync(number ?? 4);
        break;
    case "test-cluster":
        await TestClusterCase.RunAsync(Math.Max(1, number ?? 11));
        break;
    case "allocation":
        await AllocationCase.RunAsync();
        break;
    case "client":
        await ClientCase.RunAsync(number ?? 10_000_000);
        break;
    case "messages":
        await MessagesCase.RunAsync();
        break;
    case "connections":
        await ConnectionsCase.RunAsync();
        break;
    case "rest":
        await RestCase.RunAsync();
        break;
    case "stop":
        await StopCase.RunAsync();
        break;
    case "failover":
        await FailoverCase.RunAsync();
        break;
    case "carts":
        await CartsCase.RunAsync();
        break;
    case "appends":
        await AppendsCase.RunAsync();
        break;
    case "streams":
        await StreamsCase.RunAsync(number ?? 100_000);
        break;
    case "feed":
        await FeedCase.RunAsync(Math.Max(1, number ?? 2));
        break;
    case "machines":
        await MachinesCase.RunAsync(number ?? 6);
        break;
    case "serial":
        await SerialCase.RunAsync(number ?? 300_000);
        break;
    case "overload":
        await OverloadCase.RunAsync(number ?? 300);
        break;
    default:
        Console.Error.WriteLine(
            "cases: marks [PAIRS], survey, drift [ROWS], drift-one-partition [ROWS], refill [ROWS], join [ROWS], grow [ROWS], "
            + "restore [ROWS], ingest [ROWS], scale [ROWS], "
            + "steady [SECONDS], handoff [WRITES], idle [SECONDS], conditional [SECONDS [KIND ...]], sweep [ROWS], "
            + "anti-entropy [ROWS], expiry [ROWS [text] [away]], upload [ROWS], regions [ROWS], appends, streams [EVENTS], staleness, "
            + "compression [ROWS [random]], background [ROWS], machines [NODES], release [ROUNDS [KIND ...]], "
            + "light [SECONDS [KIND ...]], scattered [ROWS [KIND ...]], start [STARTS], upkeep [SECONDS [KIND ...]], "
            + "beyond-memory [ROWS], new-replica [ROWS], "
            + "count [ROWS], memory [ROWS], index [ROWS], size, values, disk [ROWS], day [MINUTES], events [MINUTES], tls [SECONDS], dynamodb [SECONDS], "
            + "test-cluster [CLUSTERS], allocation, client [ROWS], messages, connections, rest, stop, failover, carts, feed [SECONDS], serial [ROWS], overload [SECONDS]");
        return 64;
}

return Verdict.HasFailed ? 1 : 0;
