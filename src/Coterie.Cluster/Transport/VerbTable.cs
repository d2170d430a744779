using System.Reflection;

namespace Coterie.Cluster.Transport;

/// <summary>A lookup table of each verb's transport attributes. Unknown verbs get the defaults.</summary>
internal static class VerbTable
{
    private static readonly MessageAttribute[] Messages = Read();

    public static ConnectionClass ConnectionOf(Verb verb) => Messages[(byte)verb].Connection;

    public static bool PassesEpochGate(Verb verb) => Messages[(byte)verb].PassesEpochGate;

    public static bool IsPlaced(Verb verb) => Messages[(byte)verb].IsPlaced;

    private static MessageAttribute[] Read()
    {
        var messages = new MessageAttribute[byte.MaxValue + 1];
        Array.Fill(messages, new MessageAttribute());
        foreach (var verb in Enum.GetValues<Verb>())
        {
            if (typeof(Verb).GetField(verb.ToString())!.GetCustomAttribute<MessageAttribute>() is { } message)
            {
                messages[(byte)verb] = message;
            }
        }

        return messages;
    }
}
