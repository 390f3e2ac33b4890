"""The channels of the stream, one module each."""
