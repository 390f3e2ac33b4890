"""Markets as a client knows them: names, fees, books and trades."""
