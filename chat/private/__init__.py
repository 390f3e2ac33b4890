"""Private groups: end-to-end encrypted, so that nodes see bytes, sizes and rooms only.

    device = Device.create(network, account, seed, authorize)    # or Device.from_bytes(...)
    group = device.found("friends", now_ms)
    device.invite(group, account, chat_keys, now_ms)
    said, outgoing = device.say(group, Say("hello"), now_ms)
    outgoing += device.tend(now_ms)
    store(device.to_bytes())                                     # then send
    for one in outgoing:
        send(one.sign(now_ms))                                   # 0.13 s, in a thread

    for event in device.receive(admit_sealed(wire, network), now_ms):
        ...                                                      # Invited, Joined, Said, Left, ...

Store the device before you send what it returned. One that returns to an older state uses keys
twice, and loses messages until it takes new ones within an hour. Pass it all messages that arrive,
if possible in the order of their time, and call `tend` afterwards. `authorize` says which keys an
account has on the chain, without those of brokers; do not rely on a node for this. With `read_ms` a
message ends so long after it was read, and after 30 days if nobody reads it.

`docs/trading/private-rooms.md` says what is promised, and to whom. Only programs that import this
package load vodozemac, the library of Olm and Megolm.

Lasting messages are encrypted once for all members with Megolm, whose keys travel over Olm. To
encrypt each for every device would be safer, but a large group would need up to 26 messages instead
of one. Disappearing messages do go over Olm, because a Megolm key also opens later messages. MLS
(RFC 9420) is not used, since it needs a server that orders the changes of membership. Messages are
padded to one of four sizes, and carry a proof of work instead of an account's signature. Each names
the newest ones that its author had seen, so a withheld one is noticed.
"""

from outcry.chat.bodies import Attach as Attach
from outcry.chat.bodies import PrivateBody as PrivateBody
from outcry.chat.private._credentials import Authorize as Authorize
from outcry.chat.private._rooms import Outgoing as Outgoing
from outcry.chat.private.device import Device as Device
from outcry.chat.private.device import PrivateGroup as PrivateGroup
from outcry.chat.private.events import Doubled as Doubled
from outcry.chat.private.events import Event as Event
from outcry.chat.private.events import Invited as Invited
from outcry.chat.private.events import Joined as Joined
from outcry.chat.private.events import Left as Left
from outcry.chat.private.events import Moved as Moved
from outcry.chat.private.events import Removed as Removed
from outcry.chat.private.events import Said as Said
from outcry.chat.private.events import Undecryptable as Undecryptable
from outcry.chat.private.files import open_file as open_file
from outcry.chat.private.files import seal_file as seal_file
