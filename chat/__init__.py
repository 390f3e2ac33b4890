"""Chat rooms: signed messages, one history on every node.

    chat = ChatService(index, network, authority)
    chat.set_rooms(["OUT-USD"])
    wire = sign_message(key, network, "OUT-USD", account, now_ms, heads, Say("hello"))
    [accepted] = chat.accept([chat.admit(wire)], now_ms)   # then gossip `wire` if it is new

    reply = ask_peer(chat.overview(before_ms))              # there: chat.answer(request)
    for room in chat.differing(reply):
        request = chat.sync_request(room, before_ms)
        while request:                                     # at most SYNC_PAGES_MAX times
            absorbed = chat.absorb(ask_peer(request), before_ms, now_ms)
            request = absorbed.next_request

Of private rooms (`chat.private`) nodes see no more than `Sealed`.

Synchronous: call it from a worker thread. `chat.bodies` has what a message can say, `chat.timeline`
what a reader makes of it, `chat.faults` what can go wrong; `chat.rooms` tells why histories cannot
differ for long.
"""

from outcry.chat._store import KeptMessage as KeptMessage
from outcry.chat.admission import Admitted as Admitted
from outcry.chat.admission import Spoken as Spoken
from outcry.chat.admission import wire_of as wire_of
from outcry.chat.authority import Authority as Authority
from outcry.chat.authority import RoomRules as RoomRules
from outcry.chat.bodies import TEXT_BYTES_MAX as TEXT_BYTES_MAX
from outcry.chat.bodies import Ban as Ban
from outcry.chat.bodies import Body as Body
from outcry.chat.bodies import Edit as Edit
from outcry.chat.bodies import Hide as Hide
from outcry.chat.bodies import Pin as Pin
from outcry.chat.bodies import React as React
from outcry.chat.bodies import Retract as Retract
from outcry.chat.bodies import Say as Say
from outcry.chat.bodies import Seen as Seen
from outcry.chat.bodies import Share as Share
from outcry.chat.bodies import Typing as Typing
from outcry.chat.entry import Entry as Entry
from outcry.chat.faults import ChatFault as ChatFault
from outcry.chat.faults import RateLimited as RateLimited
from outcry.chat.faults import UnknownRoom as UnknownRoom
from outcry.chat.message import HEADS_ITEMS_MAX as HEADS_ITEMS_MAX
from outcry.chat.message import WIRE_BYTES_MAX as WIRE_BYTES_MAX
from outcry.chat.message import AdmittedMessage as AdmittedMessage
from outcry.chat.message import Message as Message
from outcry.chat.message import admit_message as admit_message
from outcry.chat.message import sign_message as sign_message
from outcry.chat.results import Absorbed as Absorbed
from outcry.chat.results import Accepted as Accepted
from outcry.chat.results import ChatStatistics as ChatStatistics
from outcry.chat.room import PAGE_MESSAGES_MAX as PAGE_MESSAGES_MAX
from outcry.chat.room import Room as Room
from outcry.chat.room import RoomStatistics as RoomStatistics
from outcry.chat.rooms import CLOCK_SKEW_MS_MAX as CLOCK_SKEW_MS_MAX
from outcry.chat.rooms import ChatService as ChatService
from outcry.chat.sealed import LANES as LANES
from outcry.chat.sealed import SEALED_BYTES_MAX as SEALED_BYTES_MAX
from outcry.chat.sealed import AdmittedSealed as AdmittedSealed
from outcry.chat.sealed import Sealed as Sealed
from outcry.chat.sealed import admit_sealed as admit_sealed
from outcry.chat.sealed import lane_of as lane_of
from outcry.chat.synchronisation import SYNC_PAGES_MAX as SYNC_PAGES_MAX
from outcry.chat.synchronisation import SYNC_REQUEST_BYTES_MAX as SYNC_REQUEST_BYTES_MAX
from outcry.chat.synchronisation import SYNC_RESPONSE_BYTES_MAX as SYNC_RESPONSE_BYTES_MAX
