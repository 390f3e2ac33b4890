"""Timer coalescing: periodic tasks wake together, because waking costs more than their work."""

import trio


async def next_tick(interval_s: float) -> None:
    """Sleep until the multiple of `interval_s` that is nearest to one interval from now."""
    await trio.sleep_until((round(trio.current_time() / interval_s) + 1) * interval_s)
