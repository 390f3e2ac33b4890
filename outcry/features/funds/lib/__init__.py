"""What wallets compute about funds, without I/O."""
