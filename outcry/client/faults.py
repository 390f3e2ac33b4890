"""Errors between a trader's program, a node and the EVM chain.

A `ClientFault` may come from any of them. `client.local_faults` has the errors of this machine.
"""

from collections.abc import Sequence
from typing import Any, Self

from outcry.primitives.evm.endpoints import shown
from outcry.primitives.faults import RemoteFault
from outcry.primitives.protocol_versions import PROTOCOL_VERSION
from outcry.primitives.text.wording import listed, quoted, suggestion

NOT_FOUND = "E404"  # a node's code for what it does not have


def _where(endpoints: str) -> str:
    """Addresses without the keys that they may hold; other words stay."""
    return ", ".join(shown(one) if "://" in one else one for one in endpoints.split(", "))


class ClientFault(RemoteFault, code="E440"):
    """The base class of the SDK's errors, which is never raised itself."""

    advice = "look up the code of the raised error"

    def __str__(self) -> str:
        """What went wrong, and what to do next."""
        return "; ".join(filter(None, self.told()))


class RefusedByNode(ClientFault, code="E441"):
    """A node refused the request, with a code, message and next step of its own."""

    advice = "look up that code"

    def __init__(self, code: str, message: str, advice: str = "", status: int = 400) -> None:
        super().__init__(message)
        self.code = code
        self.advice = advice
        self.status = status
        self.repeated = False  # whether an earlier attempt of the same request may have arrived
        self.endpoint = ""  # of the node, where it refused a whole request
        self.envelope = b""  # the id of the envelope that it refused, if it was one
        self.retry_after_s = 0.0  # how long the node asks to wait


class OrderRejected(RefusedByNode, code="E423"):
    """An action was rejected at execution, for the reason that its code names.

    `rejections` has all rejected actions as (position in the envelope, code); the message is about
    the first.
    """

    advice = "look up that code, and see which other actions were executed"

    def __init__(
        self, code: str, message: str, advice: str, rejections: Sequence[tuple[int, str]]
    ) -> None:
        super().__init__(code, message, advice)
        self.rejections = list(rejections)


class NodeUnreachable(ClientFault, code="E442"):
    """No node answered.

    If nodes keep refusing a query because their history is unavailable, its code is E605.
    """

    def __init__(self, endpoints: str, reason: str) -> None:
        super().__init__(
            f"no node answered at {_where(endpoints)} ({reason}); check the address in --node, "
            "--network or OUTCRY_NODE, or name another node"
        )


class Unanswered(ClientFault, code="E455"):
    """A request may have been carried out, but no node answered it."""

    def __init__(self, reason: str) -> None:
        super().__init__(
            f"the request may have been carried out, but no node answered ({reason}); repeat only "
            "the same signed bytes, or first see whether it took effect"
        )
        self.reason = reason


class NodeMisbehaved(ClientFault, code="E443"):
    """A node or EVM endpoint sent a response that violates its API.

    If the request submitted an envelope, `envelope` is its id, and it may still be executed.
    """

    envelope = b""

    def __init__(self, endpoint: str, what: str) -> None:
        super().__init__(
            f"{_where(endpoint)} answered {what}; correct the address or use another one, but "
            "first see whether an order or payment took effect"
        )


class NetworkMismatch(ClientFault, code="E444"):
    """The node belongs to a different network than expected."""

    def __init__(self, endpoint: str, found: bytes, expected: bytes) -> None:
        super().__init__(
            f"{_where(endpoint)} belongs to network {found.hex()}, not to {expected.hex()}; "
            "check OUTCRY_NETWORK against a trusted source, then use a node of that network"
        )


class ReceiptInvalid(ClientFault, code="E445"):
    """A node's receipt for an envelope is invalid."""

    def __init__(self, endpoint: str, what: str, envelope: bytes = b"") -> None:
        super().__init__(
            f"the receipt of {_where(endpoint)} {what}; see through another node whether the "
            "envelope was executed before you repeat it"
        )
        self.envelope = envelope


class OutcomeUnknown(ClientFault, code="E446"):
    """An envelope was sent without confirmation, and may be executed.

    Give `sent` to `confirm`: it is the envelope's id, or a joined call's part of the envelope.
    """

    def __init__(self, envelope: bytes, reason: str) -> None:
        super().__init__(
            f"envelope 0x{envelope.hex()} was sent, and no node confirmed it ({reason}); follow it "
            f"before you send another one: outcry order follow 0x{envelope.hex()}"
        )
        self.envelope = envelope
        self.reason = reason
        self.sent: Any = envelope


class PaymentInDoubt(OutcomeUnknown, code="E584"):
    """The same payment was begun earlier and may have been made, but no node shows it."""

    advice = (
        "repeat this through another node, or check your balance, and if the payment is missing "
        "add --another, or another=True in a program"
    )

    def __init__(self, envelope: bytes, begun_ms: int) -> None:
        super().__init__(envelope, "its nonce cannot be used any more")
        self.begun_ms = begun_ms
        self.args = (
            f"the same payment was sent earlier, as envelope 0x{envelope.hex()}, and no node shows "
            "whether it was made",
        )

    @classmethod
    def by_other_way(cls, begun_ms: int, *, through_vault: bool) -> Self:
        """The error for a payment that was begun through the vault and is repeated through a node,
        or the reverse."""
        fault, way = cls(b"", begun_ms), "the vault" if through_vault else "a node"
        fault.args = (f"the same payment was sent earlier through {way}, and may still be made",)
        fault.advice = (
            f"repeat it through {way}; to risk paying twice, add --another, or another=True in a "
            "program"
        )
        return fault


class NetworkOutdated(ClientFault, code="E159"):
    """The network runs an earlier version of the protocol, for which this release signs nothing."""

    advice = "trade with release 0.4.0 until the network's validators have upgraded"

    def __init__(self, version: int) -> None:
        super().__init__(
            f"the network runs version {version} of the protocol, and this release signs only for "
            f"version {PROTOCOL_VERSION}"
        )


class NotSent(ClientFault, code="E866"):
    """A call that was waiting to be batched was dropped before anything was signed."""

    def __init__(self, reason: str) -> None:
        super().__init__(f"this was not sent, because {reason}; repeat it if you still want it")


class NotExecuted(ClientFault, code="E447"):
    """An envelope was not executed in time, and may be executed later.

    Give `sent` to `confirm`, as after `OutcomeUnknown`.
    """

    def __init__(self, envelope: bytes, state: str) -> None:
        super().__init__(
            f"envelope 0x{envelope.hex()} is still {state}; follow it before you replace it: "
            f"outcry order follow 0x{envelope.hex()}"
        )
        self.envelope = envelope
        self.sent: Any = envelope


class NotCredited(ClientFault, code="E456"):
    """A deposit is on the chain, but was not credited in time."""

    def __init__(self, number: int, deadline_s: float) -> None:
        super().__init__(
            f"deposit {number} is on the chain but was not credited within {deadline_s:g} s: "
            "validators wait until enough blocks follow; do not deposit again, but look at the "
            "balance later: outcry account"
        )


class TokenUnpayable(ClientFault, code="E334"):
    """The vault could not pay out the token, so the deposit or withdrawal was not sent."""

    advice = "ask the token's issuer, and repeat this when it allows the payment"


class ForgedMessage(ClientFault, code="E457"):
    """A node shows a chat message without its author's valid signature."""

    def __init__(self, endpoint: str, cid: str) -> None:
        super().__init__(
            f"{_where(endpoint)} shows a forged message {cid[:80]}; read the room through another "
            "node"
        )


class AccountUnproven(ClientFault, code="E458"):
    """A node does not prove an account's keys, balances or name.

    Nothing was signed or encrypted that depends on them.
    """

    def __init__(self, endpoint: str, account: bytes, reason: str) -> None:
        super().__init__(
            f"{_where(endpoint)} does not prove the state of account 0x{account.hex()} "
            f"({reason}); use another node, or try again in a minute"
        )


class NoSuchGroup(ClientFault, code="E459"):
    """This device has no private room of that name."""

    def __init__(self, room: str) -> None:
        super().__init__(f"no private room {room[:80]} here; choose one of: outcry chat group list")


class StreamBroken(ClientFault, code="E448"):
    """A subscription could not be resumed."""

    def __init__(self, channel: str, attempts: int, reason: str) -> None:
        super().__init__(
            f"the {channel} stream broke, and could not be resumed in {attempts} "
            f"attempt{'s' * (attempts != 1)} ({reason}); "
            "subscribe again, through another node if you know one"
        )
        self.channel = channel


class BookDiverged(ClientFault, code="E449"):
    """The local copy of a book differs from the node's."""

    def __init__(self, market: str, sequence: int) -> None:
        super().__init__(
            f"the book of {market} differs from the node's at sequence {sequence}; subscribe again "
            "for a new snapshot"
        )


class ChainUnreachable(ClientFault, code="E450"):
    """No EVM endpoint answered.

    `reason` is the last failure.
    `may_have_arrived` says whether a transaction may be mined all the same.
    """

    may_have_arrived = False

    def __init__(self, endpoints: str, reason: str) -> None:
        super().__init__(
            f"no EVM endpoint answered at {_where(endpoints)} ({reason}); check the address in "
            "--evm or OUTCRY_EVM, or add another endpoint"
        )
        self.reason = reason


class ChainRefused(ClientFault, code="E451"):
    """The EVM endpoint refused a call or transaction.

    The wallet may have too little of the native coin to pay for gas.

    `may_have_arrived` has the same meaning as in `ChainUnreachable`.
    """

    advice = "correct what its reason names, or use another endpoint"
    may_have_arrived = False


class Reverted(ClientFault, code="E452"):
    """A contract reverted a call or transaction, so no money has moved."""

    advice = "correct what the reason names, or check the wallet's tokens and chain"

    def __init__(self, what: str, reason: str) -> None:
        super().__init__(f"{what} was reverted by the contract: {reason or 'no reason given'}")
        self.reason = reason


class Unmined(ClientFault, code="E453"):
    """A transaction was not mined in time, and may be mined later."""

    def __init__(self, tx: bytes, deadline_s: float, *, is_noted: bool = True) -> None:
        """`is_noted` is false if the next program would not know of it."""
        super().__init__(
            f"transaction 0x{tx.hex()} is under way, and was not mined within {deadline_s:g} s; "
            "repeat this without --another to keep waiting: nothing is sent twice"
        )
        if not is_noted:
            advice = (
                "look it up on the chain before you repeat this: it could not be noted beside the "
                "wallet, so a second one would be sent"
            )
            self.args = (f"{self.sentence.rpartition('; ')[0]}; {advice}",)
        self.tx = tx


class Replaced(ClientFault, code="E414"):
    """Another transaction of the same key was mined instead of this one."""

    def __init__(self, tx: bytes) -> None:
        super().__init__(
            f"another transaction took the place of 0x{tx.hex()}, which can have no effect any "
            "more; look at the balance, and repeat this only if the other one did not do the same"
        )
        self.tx = tx


class PaidToNobody(ClientFault, code="E426"):
    """Nobody has the key of the address that would be paid."""

    def __init__(self, address: str, whose: str) -> None:
        super().__init__(
            f"{address} is {whose}: money that is paid to it is lost forever; name an address "
            "whose key you or the receiver have"
        )


class WrongChain(ClientFault, code="E454"):
    """The EVM endpoint serves a different chain than the network uses."""

    def __init__(self, found: int, expected: int) -> None:
        super().__init__(
            f"the EVM endpoint serves chain {found}, the network's money is on chain {expected}; "
            "name an endpoint of that chain in --evm or OUTCRY_EVM"
        )
        self.found = found


class KeysUnproven(ClientFault, code="E492"):
    """A node does not prove which validators open sealed orders.

    Nothing was sealed to them.
    """

    def __init__(self, endpoint: str, epoch: int, reason: str) -> None:
        super().__init__(
            f"{_where(endpoint)} does not prove who the validators of epoch {epoch} are "
            f"({reason}): others could read what is sealed to them; use another node, or try again "
            "in the next epoch"
        )


class NoPrice(ClientFault, code="E469"):
    """The market has no offer whose price a trailing stop could follow."""

    def __init__(self, market: str) -> None:
        super().__init__(
            f"there are no offers in {market} now; wait for an offer, or name the first price "
            "with: outcry order when --trail"
        )


class LimitNeeded(ClientFault, code="E525"):
    """A market order or a conversion needs your own limit, because no signed price gives one."""

    advice = "give the worst price or amount that you accept: nothing was sent"

    def __init__(self, reason: str, terms: str, argument: str, option: str) -> None:
        """`terms` are those that the node suggests; `argument` and `option` would accept them."""
        super().__init__(f"{reason}, and a node cannot choose your limit")
        self.reason, self.terms = reason, terms
        self.advice = f"give your own: to {terms}, use {option} (in Python: {argument})"


class AmountOffGrid(ClientFault, code="E460"):
    """The price, size or amount does not fit its market or token."""

    advice = "change the number as the message says: nothing was sent"


class UnknownSymbol(ClientFault, code="E461"):
    """The network has no such token or market."""

    def __init__(self, kind: str, symbol: str, known: list[str]) -> None:
        advice = f"choose one of {listed(known)}" if known else "this network has none so far"
        super().__init__(
            f"no {kind} {quoted(symbol)} here{suggestion(str(symbol), known)}; {advice}"
        )


class InvalidKey(ClientFault, code="E463"):
    """The text is not a private key, or not an address."""

    advice = "copy it again: a key has 64 hex digits, an address 0x and 40"


class InvalidEnvelopeId(ClientFault, code="E880"):
    """The value is not the id of an envelope."""

    advice = "give the id of what you have sent, or the envelope of an order, in full"


class NotMainAccount(ClientFault, code="E881"):
    """Actions through the vault are for the wallet's main account only."""

    advice = "send them through a node"


class InvalidPhrase(ClientFault, code="E180"):
    """The text is not a recovery phrase."""

    advice = "compare it word by word with what you wrote down"


class FileUnproven(ClientFault, code="E466"):
    """A node sent the wrong file, or a file with an unsupported block layout."""

    def __init__(self, endpoint: str, cid: str) -> None:
        super().__init__(
            f"the file from {_where(endpoint)} is not {cid[:80]}, or was cut into blocks in a way "
            "that this program does not know; use another node, or an IPFS tool"
        )


class NoChain(ClientFault, code="E464"):
    """This needs an EVM endpoint, and none was named."""

    def __init__(self) -> None:
        super().__init__(
            "this needs an EVM endpoint; name one in --evm or OUTCRY_EVM, or evm= in a program"
        )


class AlreadyRunning(ClientFault, code="E570"):
    """Another program of this wallet is carrying out the same work."""

    advice = "wait for it, or end it first"


class RecordUnusable(ClientFault, code="E571"):
    """The record of a payment or swap cannot be read or written, so nothing more is sent."""

    advice = "free some disk space, or restore the file and its permissions"


class NoLedger(ClientFault, code="E025"):
    """The node runs a release that serves no ledgers."""

    def __init__(self) -> None:
        super().__init__("this node serves no ledgers; use a node of release 0.4.0 or later")


class HistoryIncomplete(ClientFault, code="E634"):
    """No given node, and no archive that one of them lists, has all of the requested history."""

    def __init__(self, reasons: Sequence[str]) -> None:
        super().__init__(
            f"no node has the whole history of this period ({', '.join(reasons)}); name an archive "
            "in --node, begin later with --from, or accept missing rows with --partial"
        )
