"""The I/O around the consensus replica: its journal, clock, peers and recovery."""
