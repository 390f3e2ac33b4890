"""Chat messages other than text, and the timeline that a reader sees.

    from outcry.talk import React, from_text

    await trader.say("XOM-USD", React(from_text(message.cid), "👍"))

Apart from `import outcry`, because many programs that trade do not chat.
"""

from outcry.chat import Ban as Ban
from outcry.chat import Body as Body
from outcry.chat import Edit as Edit
from outcry.chat import Hide as Hide
from outcry.chat import Pin as Pin
from outcry.chat import React as React
from outcry.chat import Retract as Retract
from outcry.chat import Say as Say
from outcry.chat import Seen as Seen
from outcry.chat import Share as Share
from outcry.chat import Typing as Typing
from outcry.chat.timeline import Heard as Heard
from outcry.chat.timeline import Line as Line
from outcry.chat.timeline import Timeline as Timeline
from outcry.primitives.ipfs.cid import from_text as from_text
from outcry.primitives.ipfs.cid import to_text as to_text
