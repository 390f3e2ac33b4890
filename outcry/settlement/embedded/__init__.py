"""The embedded EVM chain: py-evm behind a JSON-RPC server."""
