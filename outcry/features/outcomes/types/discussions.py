"""The names of the public chat rooms of outcome markets, such as `outcome-7`."""

from typing import Final

ROOM_PREFIX: Final = "outcome"
