"""Why an owner does not get a name.

ActionFault
  NameTaken           E282
  NamesResting        E283
  NotMainAccount      E284
"""

from outcry.exchange.types.faults.orders import ActionFault


class NameTaken(ActionFault, code="E282"):
    """The name belongs to another owner, or did in the last 30 days."""

    advice = "choose another name"


class NamesResting(ActionFault, code="E283"):
    """An owner can have 2 names, and a former one counts for 30 days."""

    advice = "use one of them, or wait: outcry account name says until when"


class NotMainAccount(ActionFault, code="E284"):
    """Only a main account can take a name, or open a room or market."""

    advice = "repeat it without --subaccount, with a key for the main account"
