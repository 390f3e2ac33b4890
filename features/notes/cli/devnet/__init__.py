"""The commands of `outcry devnet` for private payments."""
