"""The parts of `settlement.Chain`: its connection, and its calls by subject."""
