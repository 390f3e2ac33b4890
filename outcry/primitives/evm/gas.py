"""Gas limits, and a probe whose estimate tells what new state costs on a chain.

No amount of gas holds everywhere: Amsterdam (EIP-8037) makes new state several times as dear as
Prague, and Arbitrum adds the price of a transaction's bytes on Ethereum.
"""

GAS_MARGIN_PERCENT = 25  # over the estimate, because the state moves until the block
# EIP-7825. Osaka refuses a higher limit. Amsterdam keeps the excess as a reservoir for new state.
EXECUTION_GAS_MAX = 1 << 24
PROBE_GAS_PRAGUE = 75_180  # what `probe()` takes at the prices of Prague
# `GasPriceOracle` of the OP Stack, which tells a transaction's data fee.
OP_ORACLE = bytes.fromhex("420000000000000000000000000000000000000f")

_PUSH1, _SSTORE, _STOP = 0x60, 0x55, 0x00


def gas_limit(estimate: int) -> int:
    """The gas to allow a transaction with this estimate; the margin never makes it invalid."""
    limit = estimate * (100 + GAS_MARGIN_PERCENT) // 100
    return limit if estimate > EXECUTION_GAS_MAX else min(limit, EXECUTION_GAS_MAX)


def probe(slots: int = 1, data: bytes = b"") -> bytes:
    """Creation code that makes an account with `slots` words of storage, and carries `data`.

    It is estimated in place of a transaction that cannot be estimated yet, and never sent.
    """
    stores = (bytes([_PUSH1, 1, _PUSH1, slot, _SSTORE]) for slot in range(slots))
    return b"".join(stores) + bytes([_STOP]) + data


def state_factor(probe_gas: int) -> int:
    """How many times as dear as under Prague new state is, by the estimate of `probe()`."""
    return max(1, round(probe_gas / PROBE_GAS_PRAGUE))
