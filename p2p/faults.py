"""Faults between peers.

A fault of a peer is counted and logged as `peer_refused` by the node that refuses it: its operator
is the reader of these sentences. docs/errors.md is made from these classes.

RemoteFault
  PeerFault
    FrameTooLarge          E501
    FrameMalformed         E502
    FrameCrowded           E503
    StrangerStream         E504
    StreamsExceeded        E505
    FlowViolated           E506
    PeerSilent             E507
    StrangersExceeded      E508
    StreamBroken           E509
    WriteStalled           E510
    OutboxFull             E511
    PeerRefused            E512
    HandshakesExceeded     E513
    StrangersBusy          E514
  GossipFault
    GossipMalformed        E521
    GossipUnsigned         E522
    GossipRateExceeded     E523
    GossipRefused          E524
  RequestFault
    RequestRefused         E531
    RequestTimeout         E532
    RequestTooLarge        E533
    ResponseTooLarge       E534
    ResponseMalformed      E535
    RequestRateExceeded    E536
    RequestUnanswered      E537
  BlockFault
    BitswapMalformed       E538
    BlocksUnwanted         E539
  AddressFault
    AddressMalformed       E541
    PeerUnreachable        E542
    AddressesExceeded      E543
    AddressRecordInvalid   E544
    CircuitRefused         E545
    AddressNotAllowed      E546
LocalFault
  HostFailed               E551
  ListenFailed             E552
  MessageTooLarge          E553
  NameTaken                E554
"""

import re
from typing import Final

from outcry.primitives.faults import LocalFault, RemoteFault

SENTENCE_BYTES_MAX: Final = 512  # longer sentences of a peer are cut

_CODE = re.compile(r"[A-Z][0-9]{3}")


_SAME_RELEASE: Final = (
    "no action is needed. If a validator repeats it, both nodes need the newest release"
)


class PeerFault(RemoteFault):
    """A connected peer broke a rule of the transport."""


class FrameTooLarge(PeerFault, code="E501"):
    """A peer's frame is longer than allowed: at most 8 MiB between validators.

    A frame is a package of messages or blocks. The node closes the stream.
    """

    advice = _SAME_RELEASE

    def __init__(self, length: int, limit: int) -> None:
        super().__init__(f"a frame has {length} bytes, at most {limit} are allowed")


class FrameMalformed(PeerFault, code="E502"):
    """The messages in a peer's frame do not add up to its length."""

    advice = _SAME_RELEASE


class FrameCrowded(PeerFault, code="E503"):
    """A peer's frame has more than 16,384 messages."""

    advice = _SAME_RELEASE

    def __init__(self, limit: int) -> None:
        super().__init__(f"a frame has more than {limit} messages")


class StrangerStream(PeerFault, code="E504"):
    """Only two validators of the present epoch may open this stream.

    This is normal when an epoch begins: the peer tries again.
    """

    advice = "no action is needed. If it lasts, see whether your node is behind: outcry status"

    def __init__(self) -> None:
        super().__init__("only two validators of the present epoch have such a stream")


class StreamsExceeded(PeerFault, code="E505"):
    """A peer has more than 64 open streams, or opens more than 200 a second.

    Of the open ones, 32 may be for blocks and 2 for pings. The node closes the newest one.
    """

    advice = "no action is needed"

    def __init__(self, limit: float, unit: str) -> None:
        super().__init__(f"a peer has more than {limit:g} streams {unit}")


class FlowViolated(PeerFault, code="E506"):
    """Too much unread data from a peer is buffered.

    The peer sent more than it was allowed to, or had the largest backlog when the total for all
    non-validators came to exceed 32 MiB. The node closes the connection.
    """

    advice = "no action is needed. If it affects many peers, your machine is overloaded"

    def __init__(self, held: int, limit: int) -> None:
        super().__init__(f"{held} bytes of a peer wait to be read, and the limit is {limit}")


class PeerSilent(PeerFault, code="E507"):
    """A validator sent nothing for 10 seconds, or a peer answered no ping within 20 seconds."""

    advice = "no action is needed. If all peers are silent, check your network connection"

    def __init__(self, limit_ms: int) -> None:
        super().__init__(f"nothing arrived from a peer for {limit_ms} ms")


class StrangersExceeded(PeerFault, code="E508"):
    """More peers are connected than `strangers` under `[p2p]` allows.

    The limit applies to peers that are not validators. The node disconnects one peer from the
    address with the most connections. Raise `strangers` to serve more.
    """

    advice = "no action is needed"

    def __init__(self, limit: int) -> None:
        super().__init__(f"peers that are not validators have more than {limit} connections")


class StreamBroken(PeerFault, code="E509"):
    """A stream with a peer ended too early or could not be used.

    It may also have been closed because others needed the memory.
    """

    advice = "no action is needed. If a validator repeats it, both nodes need the newest release"


class WriteStalled(PeerFault, code="E510"):
    """A peer took no bytes for 6 seconds."""

    advice = "no action is needed. If it affects many peers, check your network connection"

    def __init__(self, limit_ms: int) -> None:
        super().__init__(f"the peer took no bytes for {limit_ms} ms")


class OutboxFull(PeerFault, code="E511"):
    """A validator reads too slowly: more than 16,384 messages or 32 MiB wait for it.

    The node drops them and closes the stream. The validator gets what it missed later.
    """

    advice = "no action is needed"

    def __init__(self, messages: int, size: int) -> None:
        super().__init__(f"{messages} messages with {size} bytes wait for the peer")


class PeerRefused(PeerFault, code="E512"):
    """A peer broke the rules too often, and is refused for 30 seconds or more.

    The time doubles with each repetition, up to an hour. Peers in `bootstrap` are never refused.
    """

    advice = "no action is needed. If you trust the peer, add its address to [p2p] bootstrap"

    def __init__(self, seconds: float) -> None:
        super().__init__(f"it broke the rules too often, and is refused for {seconds:.0f} s")


class HandshakesExceeded(PeerFault, code="E513"):
    """Unknown peers have more than 256 new connections, or open more than 200 a second.

    What each address may always open does not count. The node closes one.
    """

    advice = (
        "no action is needed. If it lasts for hours, see the gateways in docs/operations/limits.md"
    )

    def __init__(self, limit: float, unit: str) -> None:
        super().__init__(f"there are more than {limit:g} new connections {unit}")


class StrangersBusy(PeerFault, code="E514"):
    """The node's work for one address is more than 2 seconds behind.

    None of its peers is a validator. The node refuses their new streams.
    """

    advice = "no action is needed"

    def __init__(self, limit_s: float) -> None:
        super().__init__(f"the work for this address is more than {limit_s:g} s behind")


class GossipFault(RemoteFault):
    """A gossip message that goes no further."""


class GossipMalformed(GossipFault, code="E521"):
    """A gossip message is malformed, too large or of an unknown topic."""

    advice = _SAME_RELEASE


class GossipUnsigned(GossipFault, code="E522"):
    """A gossip message is not signed by its author."""

    advice = "no action is needed"

    def __init__(self) -> None:
        super().__init__("the signature does not belong to the author of the message")


class GossipRateExceeded(GossipFault, code="E523"):
    """A peer forwarded more than 500 gossip messages of one topic in a second."""

    advice = "no action is needed"

    def __init__(self, per_second: float) -> None:
        super().__init__(f"a peer forwards more than {per_second:g} messages a second and topic")


class GossipRefused(GossipFault, code="E524"):
    """The content of a gossip message is wrong.

    An order without a valid signature, for example. The node does not forward it.
    """

    advice = "no action is needed"

    def __init__(self, why: str = "") -> None:
        detail = f" ({why})" if why else ""
        super().__init__(f"the content of the message was refused{detail}")


class RequestFault(RemoteFault):
    """A request that was not answered."""


class RequestRefused(RequestFault, code="E531"):
    """A peer refused a request without a valid code.

    `code` and `sentence` are the peer's own words.
    """

    advice = "no action is needed"

    def __init__(self, code: str, sentence: str) -> None:
        super().__init__(sentence)
        if _CODE.fullmatch(code):
            self.code = code

    def __str__(self) -> str:
        return f"refused with {self.code}: {self.sentence}"


class RequestTimeout(RequestFault, code="E532"):
    """A request between two nodes took too long."""

    advice = "no action is needed. If it affects all peers, check your network connection"

    def __init__(self, deadline_ms: int) -> None:
        super().__init__(f"it was not finished within {deadline_ms} ms")


class RequestTooLarge(RequestFault, code="E533"):
    """A peer's request is too long for its protocol."""

    advice = _SAME_RELEASE

    def __init__(self, size: int, limit: int) -> None:
        super().__init__(f"a request has {size} bytes, at most {limit} are allowed")


class ResponseTooLarge(RequestFault, code="E534"):
    """A peer's answer is too long for its protocol."""

    advice = "no action is needed"

    def __init__(self, size: int, limit: int) -> None:
        super().__init__(f"an answer has {size} bytes, at most {limit} are allowed")


class ResponseMalformed(RequestFault, code="E535"):
    """A peer sent neither an answer nor a refusal."""

    advice = "no action is needed"


class RequestRateExceeded(RequestFault, code="E536"):
    """A peer sends more than 16 requests at a time, or too many a second."""

    advice = "no action is needed. If the peer is your program, ask less often"

    def __init__(self, limit: float, unit: str) -> None:
        super().__init__(f"a peer sends more than {limit:g} requests {unit}")


class RequestUnanswered(RequestFault, code="E537"):
    """The node that was asked failed because of a defect."""

    advice = "no action is needed. If it was your node, report request_handler_failed in its log"

    def __init__(self) -> None:
        super().__init__("the node that was asked failed to answer")


class BlockFault(RemoteFault):
    """An exchange of blocks that goes against the rules of Bitswap."""


class BitswapMalformed(BlockFault, code="E538"):
    """A peer's message is not Bitswap 1.2.0, or has more than 1,024 wants."""

    advice = "no action is needed. If the peer is your IPFS program, use one with Bitswap 1.2.0"


class BlocksUnwanted(BlockFault, code="E539"):
    """A peer sends blocks that the node did not request."""

    advice = "no action is needed"

    def __init__(self) -> None:
        super().__init__("this node did not request these blocks")


class AddressFault(RemoteFault):
    """An address that leads nowhere."""


class AddressMalformed(AddressFault, code="E541"):
    """A node's address is a TCP multiaddr with a peer id, of at most 256 characters."""

    def __init__(self, address: str) -> None:
        shown = address[:128]
        super().__init__(
            f"{shown!r} is not the address of a node; write /ip4/HOST/tcp/PORT/p2p/PEER-ID"
        )


class PeerUnreachable(AddressFault, code="E542"):
    """A peer does not answer at any known address."""

    advice = "no action is needed. If it is a validator and stays away, run outcry doctor"

    def __init__(self, peer: str, detail: str) -> None:
        super().__init__(f"peer {peer} does not answer ({detail})")


class AddressesExceeded(AddressFault, code="E543"):
    """A configuration names at most 256 peers, with 8 addresses for each."""

    def __init__(self, limit: int, unit: str) -> None:
        super().__init__(
            f"this node has {limit} addresses {unit} already; remove some from [p2p] bootstrap in "
            "node.toml, then restart the node"
        )


class AddressRecordInvalid(AddressFault, code="E544"):
    """A peer passed on an address record that is forged or malformed."""

    advice = "no action is needed"

    def __init__(self, reason: str) -> None:
        super().__init__(f"an address record is refused, because {reason}")


class CircuitRefused(AddressFault, code="E545"):
    """Nodes relay only between validators, and limit the rate of new circuits."""

    advice = "no action is needed. It can happen for a moment when the validators change"

    def __init__(self, reason: str) -> None:
        super().__init__(f"a relayed connection is refused, because {reason}")


class AddressNotAllowed(AddressFault, code="E546"):
    """An address that the node has learned from others is not public."""

    def __init__(self, address: str) -> None:
        super().__init__(
            f"{address} is not a public address; if it is in a network of yours, add that to "
            "private_networks under [p2p] in node.toml"
        )


class HostFailed(LocalFault, code="E551"):
    """The part of the node that talks to peers (libp2p) stopped."""

    def __init__(self, detail: str) -> None:
        super().__init__(
            f"the libp2p host stopped: {detail}; start the node again, and report this with its "
            "log if it happens again"
        )


class ListenFailed(LocalFault, code="E552"):
    """The port for peers is in use, or the address is not this machine's."""

    def __init__(self, host: str, port: int, detail: str) -> None:
        super().__init__(
            f"cannot listen for peers on {host}:{port}: {detail}; stop the program that uses the "
            "port, or change listen under [p2p] in node.toml"
        )


class MessageTooLarge(LocalFault, code="E553"):
    """The node made a message above 8 MiB, or 512 KiB in gossip: a defect of Outcry."""

    def __init__(self, size: int, limit: int) -> None:
        super().__init__(
            f"a message of this node has {size} bytes, at most {limit} are allowed; start the node "
            "again if it stopped, and report this with its log"
        )


class NameTaken(LocalFault, code="E554"):
    """A protocol or topic was registered twice in one node."""

    def __init__(self, kind: str, name: str) -> None:
        super().__init__(
            f"{kind} {name!r} is already registered; register it once, or report this if the code "
            "is not yours"
        )


BLAMED: Final = (
    FrameTooLarge,
    FrameMalformed,
    FrameCrowded,
    StreamsExceeded,
    FlowViolated,
    GossipMalformed,
    GossipUnsigned,
    GossipRefused,
    RequestTooLarge,
    BitswapMalformed,
    BlocksUnwanted,
    AddressRecordInvalid,
)
"""Faults that no honest peer repeats, however slow its machine and its network are."""
