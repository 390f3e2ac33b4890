"""The SDK for synchronous programs and for asyncio, derived from that for trio."""
