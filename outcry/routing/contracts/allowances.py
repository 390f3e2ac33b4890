"""Approvals of exact amounts, never unlimited ones."""

from outcry.client.evm.chain import ALLOWANCE, APPROVE, COIN
from outcry.primitives.evm.calldata import calldata
from outcry.routing.chain import ChainReader, ContractCall, EvmBlock


async def approvals(
    chain: ChainReader, block: EvmBlock, token: bytes, owner: bytes, spender: bytes, amount: int
) -> list[ContractCall]:
    """The owner's calls after which `spender` may take `amount`.

    An allowance that is too small passes zero first, because USDT refuses any other change.
    """
    if token == COIN:
        return []
    (allowed,) = await chain.read(block, token, ALLOWANCE, "uint256", owner, spender)
    if allowed >= amount:
        return []
    steps = (0, amount) if allowed else (amount,)
    return [ContractCall(token, calldata(APPROVE, spender, step)) for step in steps]
