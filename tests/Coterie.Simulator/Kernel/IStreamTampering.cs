namespace Coterie.Simulator.Kernel;

/// <summary>Modifies a connection's bytes in transit. Each method's result is delivered in place of its input, in order.</summary>
public interface IStreamTampering
{
    byte[] ToServer(byte[] chunk);

    byte[] ToClient(byte[] chunk);
}
