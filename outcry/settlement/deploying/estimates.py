"""Gas limits for the transactions of a deployment that an endpoint cannot simply estimate.

With 16 tokens, the vault, its guard and its pool take about 5.6, 2.7 and 2.2 million gas under
Osaka, whose cap is 16.8 million. Under Amsterdam they take 38, 19 and 16 million.
"""

from collections.abc import Sequence

from outcry.primitives.evm.gas import gas_limit, probe
from outcry.settlement.faults import TransactionRefused, TransactionReverted, VaultTooLarge
from outcry.settlement.sender import Call, Sender

_MINT_SLOTS = 2  # of contracts/TestToken.vy: the supply and a balance


def vault_gas(sender: Sender, creation: bytes, parts: Sequence[bytes] = ()) -> int:
    """The limit for a vault's `creation`; `parts` are creations that together do the same.

    Under Amsterdam the second vault takes more than geth's 50 million gas for an estimate.
    Errors: `VaultTooLarge`, `TransactionReverted` with the vault's reason, `ChainUnreachable`.
    """
    try:
        estimate = _estimate(sender, creation)
    except VaultTooLarge:
        if not parts:
            raise
        estimate = sum(_estimate(sender, part) for part in parts)
    block = sender.block_gas()
    if estimate > block:
        raise VaultTooLarge(f"it takes {estimate:,} gas, and a block holds {block:,}")
    # A limit of a whole block would wait for an empty one.
    return min(gas_limit(estimate), (estimate + block) // 2)


def _estimate(sender: Sender, creation: bytes) -> int:
    try:
        return sender.estimate(Call(None, creation))
    except TransactionReverted as fault:
        if fault.reason:
            raise
        raise VaultTooLarge("the endpoint's estimate runs out of gas") from None  # in the pool
    except TransactionRefused as fault:
        if "gas" not in fault.what.lower():
            raise
        raise VaultTooLarge(f"the endpoint does not estimate it ({fault.what})") from None


def transfer_gas(sender: Sender, account: bytes, wei: int) -> int:
    """The limit for a transfer of coins, even if the sender does not own them yet."""
    try:
        return sender.gas_of(Call(account, b"", wei))
    except TransactionRefused:
        return sender.gas_of(Call(account, b"")) + sender.gas_of(Call(None, probe(0)))


def mint_gas(sender: Sender, data: bytes) -> int:
    """The limit for a call that mints a test token which is not deployed yet."""
    return sender.gas_of(Call(None, probe(_MINT_SLOTS, data)))
