"""What nodes, clients and contracts share: encodings, trees, and the habits of EVM endpoints."""
