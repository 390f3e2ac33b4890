"""The errors of proving keys.

LocalFault
  KeysUnusable  E140  the file is not there, or is no file of proving keys
    KeysDiffer  E141  they are not those that the network has
  KeyUnfit      E142  a key gives no valid proof of a true claim
"""

from outcry.primitives.faults import LocalFault


class KeysUnusable(LocalFault, code="E140"):
    """A file of proving keys cannot be read, is damaged, or is something else."""

    advice = "name the file that the ceremony has made, or get it again from a validator"


class KeysDiffer(KeysUnusable, code="E141"):
    """These proving keys do not belong to the verifying keys of the network."""

    advice = "get this network's file of proving keys from one of its validators"


class KeyUnfit(LocalFault, code="E142"):
    """A proving key gave no valid proof of a true claim, so nothing was sent."""

    advice = "try again with OUTCRY_KERNEL=plain, and report this to the network's operators"
