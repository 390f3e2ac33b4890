"""The remarks of `outcry exit` on money in proven states."""

from collections.abc import Iterator
from pathlib import Path

from outcry.cli.extensions import exit_remarks


@exit_remarks.add
def proven_state_exits(wallet: Path) -> Iterator[str]:
    """Name the exit command for each proven state that the wallet has used."""
    from outcry.client.store import store_path

    if not store_path(wallet, "states").is_dir():  # the import below is slow
        return
    from outcry.features.states.holder.folder import kept_states

    for kept in kept_states(wallet):
        yield (
            "money in a proven ledger is not in the vault; take it out with: outcry state exit "
            f"--contract 0x{kept.deployment.address().hex()} --state {kept.number}"
        )
