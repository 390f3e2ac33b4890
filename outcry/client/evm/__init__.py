"""The SDK's access to the EVM chain."""
