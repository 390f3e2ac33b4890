"""What an owner of a Safe checks before signing: the proposal's bytes are one swap, and no more."""

from dataclasses import dataclass

from msgspec.structs import replace

from outcry.client.evm.chain import APPROVE
from outcry.primitives.evm.calldata import calldata
from outcry.primitives.secp256k1 import checksum_address
from outcry.routing.chain import ContractCall, from_hex, to_hex
from outcry.routing.contracts.aggregator import Aggregator, SwapCall
from outcry.routing.intent import SwapOrder
from outcry.routing.safe import InvalidProposal, NotSafeOwner, SafeContract, SafeProposal, SafeState
from outcry.routing.session import Routing


@dataclass(frozen=True)
class ReviewedProposal:
    """The bounds that the aggregator enforces. Only they count: the proposer chooses the pools.

    `worth` is the input in the bought token at the owner's own venues, if they have a price.
    """

    proposal: SafeProposal
    safe: SafeState
    order: SwapOrder
    receiver: bytes
    expires_s: int
    worth: int | None


async def review(routing: Routing, proposal: SafeProposal) -> ReviewedProposal:
    """Decode a proposal, and check that it is one swap that the Safe can execute.

    Errors: `InvalidProposal`, `NotASwap`, `NotSafeOwner`, `SafeUnusable`, `TokenNotListed`.
    """
    chain = routing.chain
    if proposal.chain_id != chain.chain_id:
        raise InvalidProposal(f"it is for chain {proposal.chain_id}; use that chain's settings")
    *before, last = proposal.calls()
    swap = SwapCall.decode(last.data)
    aggregator = last.to if last.to in routing.aggregator.addresses else routing.aggregator.address
    exact = [ContractCall(swap.sell, calldata(APPROVE, aggregator, n)) for n in (0, swap.sold_max)]
    if last != swap.at(aggregator) or before not in ([], exact[1:], exact):
        raise InvalidProposal("the proposal has calls other than one swap and its allowance")
    contract, head = SafeContract(chain, from_hex(proposal.safe)), await chain.head()
    await contract.check_multi_send(head, proposal.multi_send)
    await Aggregator(chain, replace(routing.settings, aggregator=to_hex(aggregator))).verify(head)
    state = await contract.state(head)
    if (owner := routing.wallets.main.address) not in state.owners:
        raise NotSafeOwner(f"{checksum_address(owner)} is not an owner of {proposal.safe}")
    if state.nonce != proposal.nonce:
        raise InvalidProposal(f"the proposal has nonce {proposal.nonce}, the Safe {state.nonce}")
    if chain.now_s() > swap.expires_s:
        raise InvalidProposal("the proposal has expired")
    sell, buy = routing.tokens.at(swap.sell), routing.tokens.at(swap.buy)
    await routing.tokens.verify(chain, head, sell, buy)
    price = await routing.price(sell, buy)
    worth = None if price is None else round(swap.sold_max * price)
    order = SwapOrder(sell, buy, swap.sold_max, swap.bought_min)
    return ReviewedProposal(proposal, state, order, swap.receiver, swap.expires_s, worth)


async def approve(routing: Routing, reviewed: ReviewedProposal) -> str:
    """This owner's signature, for `with_signatures`. Errors: `LimitExceeded`, `SwapsPaused`."""
    routing.controls.check_pause()
    routing.controls.check_tokens(reviewed.order.sell, reviewed.order.buy)
    if reviewed.receiver != from_hex(reviewed.proposal.safe):
        routing.controls.check_receiver(reviewed.receiver)
    return to_hex(await routing.wallets.main.sign_typed(reviewed.proposal.typed_data()))
