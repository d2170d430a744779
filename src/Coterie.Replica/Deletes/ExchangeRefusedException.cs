namespace Coterie.Replica.Deletes;

/// <summary>Thrown if an exchange would set a floor, cut or horizon that this replica must not adopt. Nothing was changed.</summary>
public sealed class ExchangeRefusedException(string message) : Exception(message);
