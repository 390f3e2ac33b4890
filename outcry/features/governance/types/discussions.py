"""The names of the public chat rooms of proposals, such as `proposal-7`."""

from typing import Final

ROOM_PREFIX: Final = "proposal"
