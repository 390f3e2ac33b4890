"""Emergency exits from an old network."""
