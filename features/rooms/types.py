"""Why a community room is not opened, changed or closed.

ActionFault
  NotYourRoom      E285
  RoomsFull        E286
"""

from outcry.exchange.types.faults.orders import ActionFault


class NotYourRoom(ActionFault, code="E285"):
    """The room belongs to another account, or does not exist."""

    advice = "see its owner with outcry room list, or choose another name"


class RoomsFull(ActionFault, code="E286"):
    """A network can have at most 200 community rooms."""

    advice = "use an existing room, or repeat this when one has closed"
