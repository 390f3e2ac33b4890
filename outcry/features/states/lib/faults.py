"""The errors of keys and provers of proven states.

LocalFault
  StateKeyUnusable    E773  a proving key is missing, or is not the one that the chain names
  StateKeyNotStored   E774  a proving key could not be made or written
  ProversUnreachable  E775  the Dask cluster cannot be used
  ProversStalled      E776  no worker has given a valid proof in time
  BlockUnprovable     E861  a block fails the check before its commit
"""

from outcry.primitives.faults import LocalFault
from outcry.primitives.runtime.installing import install_advice


class StateKeyUnusable(LocalFault, code="E773"):
    """A proving key of proven states is missing, or is not the one that the chain names."""

    advice = "get the file with that SHA-256 from the ceremony or from the state's operator"


class StateKeyNotStored(LocalFault, code="E774"):
    """A proving key of proven states could not be made, or not be written to the cache."""

    advice = "free some memory and disk space, or set XDG_CACHE_HOME to a folder that you can write"


class ProversUnreachable(LocalFault, code="E775"):
    """The Dask cluster for proofs cannot be used."""

    advice = f"{install_advice('dask')} and dask scheduler, and give the address that it prints"


class ProversStalled(LocalFault, code="E776"):
    """No worker has given a valid proof in time."""

    advice = "check that workers run, with this version of Outcry and 3 GB of memory each"


class BlockUnprovable(LocalFault, code="E861"):
    """A block of the operator fails its own check, so it is not committed."""

    advice = "report this"
