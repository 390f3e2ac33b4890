"""Why validators do not store a file.

ActionFault
  LeasesFull        E270
  UnknownLease      E271
  LeaseDiffers      E272
"""

from outcry.exchange.types.faults.orders import ActionFault


class LeasesFull(ActionFault, code="E270"):
    """Validators have no room: an owner can lease 500 files, and all together 20,000.

    There may also be no room for so long a lease.
    """

    advice = "shorten the lease, or end another one: outcry file leases"


class UnknownLease(ActionFault, code="E271"):
    """The account has no lease for this file."""

    advice = "see the present leases: outcry file leases"


class LeaseDiffers(ActionFault, code="E272"):
    """The account has leased this file with another size or other pieces."""

    advice = "lease the identical file, or end the old lease: outcry file end-lease"
