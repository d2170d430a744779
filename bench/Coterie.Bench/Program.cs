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
        return await UploadCase.RunAsync(number ?? 5_000_000);
    case "grow":
        await GrowCase.RunAsync(number ?? 100_000);
        break;
    case "steady":
        await SteadyCase.RunAsync(number ?? 300);
        break;
    case "handoff":
        await HandoffCase.RunAsync(number ?? 100_000);
        break;
    case "idle":
        return await IdleCase.RunAsync(number ?? 20);
    case "conditional":
        return await ConditionalCase.RunAsync(number ?? 5, args[Math.Min(2, args.Length)..]);
    case "sweep":
        return await SweepCase.RunAsync(number ?? 1_200_000);
    case "anti-entropy":
        return await AntiEntropyCase.RunAsync(number ?? 2_000_000);
    case "keeper":
        await TreeUpkeepCase.RunAsync(number ?? 2_000_000);
        break;
    case "count":
        return await CountCase.RunAsync(number ?? 1_000_000);
    case "memory":
        return await MemoryCase.RunAsync(number ?? 1_000_000);
    case "scale":
        return await ScaleCase.RunAsync(number ?? 20_000_000);
    case "index":
        return await IndexCase.RunAsync(number ?? 1_000_000);
    case "size":
        return await SizeCase.RunAsync();
    case "values":
        return await ValuesCase.RunAsync();
    case "disk":
        return await DiskCase.RunAsync(number ?? 400_000);
    case "events":
        await EventsCase.RunAsync(number ?? 60);
        break;
    case "expiry":
        return await ExpiryCase.RunAsync(number ?? 600_000, isText: args.Contains("text"));
    case "day":
        return await DayCase.RunAsync(number ?? 60);
    case "tls":
        await TlsCase.RunAsync(number ?? 4);
        break;
    case "dynamodb":
        return await DynamoCase.RunAsync(number ?? 4);
    case "test-cluster":
        return await TestClusterCase.RunAsync(Math.Max(1, number ?? 11));
    case "allocation":
        return await AllocationCase.RunAsync();
    case "client":
        return await ClientCase.RunAsync(number ?? 10_000_000);
    case "messages":
        return await MessagesCase.RunAsync();
    case "connections":
        return await ConnectionsCase.RunAsync();
    case "rest":
        return await RestCase.RunAsync();
    case "stop":
        return await StopCase.RunAsync();
    case "failover":
        return await FailoverCase.RunAsync();
    case "carts":
        return await CartsCase.RunAsync();
    case "feed":
        return await FeedCase.RunAsync(Math.Max(1, number ?? 2));
    case "serial":
        await SerialCase.RunAsync(number ?? 300_000);
        break;
    case "overload":
        return await OverloadCase.RunAsync(number ?? 300);
    default:
        Console.Error.WriteLine(
            "cases: marks [PAIRS], survey, drift [ROWS], drift-one-partition [ROWS], refill [ROWS], join [ROWS], grow [ROWS], "
            + "restore [ROWS], ingest [ROWS], scale [ROWS], "
            + "steady [SECONDS], handoff [WRITES], idle [SECONDS], conditional [SECONDS [KIND ...]], sweep [ROWS], keeper [ROWS], "
            + "anti-entropy [ROWS], expiry [ROWS [text]], upload [ROWS], "
            + "count [ROWS], memory [ROWS], index [ROWS], size, values, disk [ROWS], day [MINUTES], events [MINUTES], tls [SECONDS], dynamodb [SECONDS], "
            + "test-cluster [CLUSTERS], allocation, client [ROWS], messages, connections, rest, stop, failover, carts, feed [SECONDS], serial [ROWS], overload [SECONDS]");
        return 64;
}

return 0;
