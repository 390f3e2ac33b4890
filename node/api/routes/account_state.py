"""An account as the exchange holds it right now, in the API's shapes."""

from typing import Final

import msgspec
import trio

from outcry.answers import accounts
from outcry.answers.orders import OpenOrderView, ParentOrderView, WaitingOrderView, WhenText
from outcry.answers.texts import Hex20
from outcry.consensus import CheckpointCertificate
from outcry.exchange import AccountView as Account
from outcry.exchange import OrderView as OpenOrder
from outcry.exchange import ParentView as ParentOrder
from outcry.exchange import WaitingView as WaitingOrder
from outcry.exchange.envelope import NOBODY
from outcry.exchange.orders.brackets import order_of
from outcry.exchange.types import actions
from outcry.exchange.types.faults import UnknownAccount
from outcry.node.api.node_interface import NodeInterface
from outcry.node.api.routes.fees import standing_view
from outcry.node.api.routes.markets import side_text
from outcry.node.api.texts import hexed
from outcry.node.execution.history import KINDS

SIGNED_S_MAX: Final = 2.0  # signatures that take longer: those under a later state are waited for
_LOOK_S: Final = 0.005  # shorter than a block


def broker_text(broker: bytes) -> Hex20 | None:
    """Whose key it is, None for the owner's own."""
    return None if broker == NOBODY else hexed(broker)


def balances(node: NodeInterface, account: Account) -> list[accounts.BalanceView]:
    """All tokens of the genesis, also those of which the account has none."""
    tokens = node.genesis.exchange.tokens
    return [
        accounts.BalanceView(number, tokens[number].symbol, free, reserved)
        for number, (free, reserved) in enumerate(account.balances[: len(tokens)])
    ]


def later_balances(node: NodeInterface, account: Account) -> list[accounts.BalanceView]:
    """All later tokens. Released programs look up each of the `balances` in the genesis."""
    return [
        accounts.BalanceView(number, one.token.symbol, *account.balances[number])
        for number, one in node.exchange.context.later_tokens.items()
    ]


def account_view(node: NodeInterface, account: Account) -> accounts.AccountView:
    """The account after the newest executed block."""
    return accounts.AccountView(
        address=hexed(account.address),
        owner=hexed(account.owner),
        subaccount=account.number,
        index=account.index,
        height=node.exchange.height,
        balances=balances(node, account),
        keys=[
            accounts.KeyView(
                key=hexed(key.key),
                scope=key.scope,
                expires_ms=key.expires_ms,
                next_nonce=key.next_nonce,
                nonce_min=key.nonce_min,
                nonce_max=key.nonce_max,
                subaccount=key.subaccount,
                broker=broker_text(key.broker),
            )
            for key in account.keys
        ],
        authorization_sequence=account.sequence,
        open_orders=account.open_orders,
        waiting_withdrawals=account.withdrawals,
        bonded=account.bonded,
        unbonding=account.unbonding,
        cancel_at_ms=account.cancel_at_ms,
        fees=standing_view(node, account),
        name=account.name,
        resting_names=[accounts.RestingNameView(*item) for item in account.resting],
        later_balances=later_balances(node, account),
    )


def known_account(node: NodeInterface, address: bytes) -> accounts.AccountView:
    """Return the view of an account, or raise `UnknownAccount`."""
    account = node.exchange.account(address)
    if account is None:
        raise UnknownAccount(
            f"account {hexed(address)} has never received a deposit; {UnknownAccount.advice}"
        )
    return account_view(node, account)


def open_orders(node: NodeInterface, address: bytes) -> list[OpenOrderView]:
    """The account's orders in the books, oldest first; their number is bounded by the engine.

    Errors: `UnknownAccount`.
    """
    markets = node.exchange.markets
    return [
        _open_order(order, markets[order.market].symbol)
        for order in node.exchange.open_orders(address)
    ]


def _open_order(order: OpenOrder, symbol: str) -> OpenOrderView:
    return OpenOrderView(
        order=order.order,
        market=symbol,
        side=side_text(order.side),
        price=order.price,
        size=order.size,
        remaining=order.remaining,
        client_id=order.client_id,
        until_ms=order.until_ms,
        visible=order.visible,
    )


def waiting_orders(node: NodeInterface, account: Account) -> list[WaitingOrderView]:
    """The account's orders that wait for a price or for their entry, oldest first; the exchange
    bounds them."""
    markets = node.exchange.markets
    return [
        waiting_order(item, markets[order_of(item.request).market].symbol)
        for item in account.waiting_orders
    ]


def waiting_order(waiting: WaitingOrder, symbol: str) -> WaitingOrderView:
    """One of them; `symbol` is its market's."""
    request, order = waiting.request, order_of(waiting.request)
    when: WhenText = "filled"
    if isinstance(request, actions.Conditional):
        when = "rises" if request.when == actions.Trigger.RISES else "falls"
    return WaitingOrderView(
        envelope=hexed(waiting.source),
        order=waiting.order,
        market=symbol,
        when=when,
        trigger=waiting.trigger,
        trail=request.trail if isinstance(request, actions.Conditional) else 0,
        side=side_text(order.side),
        price=waiting.limit,
        size=waiting.size,
        lifetime=actions.Lifetime(order.lifetime).name.lower(),
        client_id=order.client_id,
        other=request.other if isinstance(request, actions.Conditional) else "",
        reduce_only=isinstance(order, actions.Reduce),
        entry=waiting.entry,
    )


def parent_orders(node: NodeInterface, account: Account) -> list[ParentOrderView]:
    """The account's orders that others trade for, oldest first; the exchange bounds them."""
    markets = node.exchange.markets
    return [
        parent_order(item, markets[item.request.order.market].symbol)
        for item in account.parent_orders
    ]


def parent_order(parent: ParentOrder, symbol: str) -> ParentOrderView:
    """One of them; `symbol` is its market's."""
    request, order = parent.request, parent.request.order
    return ParentOrderView(
        envelope=hexed(parent.source),
        order=parent.order,
        market=symbol,
        kind=KINDS[type(request)],
        side=side_text(order.side),
        price=order.price,
        size=order.size,
        filled=parent.filled,
        client_id=order.client_id,
        slices=request.slices if isinstance(request, actions.Twap) else 0,
        rate_ppm=request.rate_ppm if isinstance(request, actions.Participate) else 0,
        until_ms=parent.until_ms,
    )


def account_proof(node: NodeInterface, address: bytes) -> accounts.ProofView:
    """An account's Merkle proof under the state root. Errors: `UnknownAccount`."""
    exchange = node.exchange
    index, leaf, path = exchange.account_proof(address)
    accounts_root, history, counters = exchange.root_parts
    return accounts.ProofView(
        height=exchange.height,
        root=hexed(exchange.root),
        accounts_root=hexed(accounts_root),
        history=hexed(history),
        counters=hexed(counters),
        index=index,
        leaf=hexed(leaf),
        content=hexed(exchange.account_content(address)),
        path=hexed_path(path),
    )


async def signed_proof(node: NodeInterface, address: bytes) -> accounts.SignedProofView:
    """As of the next state that validators sign, which they do every few heights.

    If no account has changed since the last one, that will do, so an idle network answers at once.
    But the fee account's proof always has new counters, because programs ask for it to read them.
    Errors: `UnknownAccount`.
    """
    if address != node.exchange.genesis.fee_account and (signed := _last_signed(node, address)):
        return signed
    while True:
        proof = account_proof(node, address)
        if node.checkpoint(proof.height) is None:
            proof = await _at_next_checkpoint(node, address)
        with trio.move_on_after(SIGNED_S_MAX):
            while (signed := with_signatures(node, proof)) is None:
                await trio.sleep(_LOOK_S)
            return signed


async def _at_next_checkpoint(node: NodeInterface, address: bytes) -> accounts.ProofView:
    """An account's proof, taken as the block is executed: the next one can follow at once."""
    proofs: list[accounts.ProofView] = []
    with node.at_checkpoints(lambda: proofs.append(account_proof(node, address))):
        while not proofs:
            node.want_checkpoint()
            await trio.sleep(_LOOK_S)
    return proofs[0]


def _last_signed(node: NodeInterface, address: bytes) -> accounts.SignedProofView | None:
    """An account's proof under the last signed root, if that has the present accounts."""
    proof, last = account_proof(node, address), node.recent_blocks.checkpointed
    if last is None or hexed(last.accounts_root) != proof.accounts_root:
        return None
    if any(map(node.checkpoint, range(last.height + 1, proof.height + 1))):
        return None  # a client may have seen that one, and refuse an older one
    parts = {name: hexed(getattr(last, name)) for name in ("root", "history", "counters")}
    return with_signatures(node, msgspec.structs.replace(proof, height=last.height, **parts))


def with_signatures(
    node: NodeInterface, proof: accounts.ProofView
) -> accounts.SignedProofView | None:
    """A proof with the validators' signatures of its root, if the node has them."""
    if (signed := node.checkpoint(proof.height)) is None:
        return None
    return accounts.SignedProofView(proof, signed.epoch, signature_views(signed))


def signature_views(signed: CheckpointCertificate) -> list[accounts.RootSignatureView]:
    """The signatures of a state root."""
    return [
        accounts.RootSignatureView(one.voter, hexed(one.signature)) for one in signed.signatures
    ]


def hexed_path(path: list[list[bytes]]) -> list[list[str]]:
    """A Merkle path in hex."""
    return [[hexed(sibling) for sibling in level] for level in path]
