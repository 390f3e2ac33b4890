"""Channels `chat` and `private`: the messages of a room, as they become part of its history."""

from collections.abc import Callable, Collection, Iterator
from typing import Final

from outcry.answers.chat import ChatData, SealedData
from outcry.chat import ChatService, KeptMessage, Message, Sealed
from outcry.node.api.channels.stateless import StatelessChannel
from outcry.node.api.hub import Change, Publish, Snapshot
from outcry.node.api.route import Services
from outcry.node.api.routes.chat import message_views, sealed_views
from outcry.node.api.texts import hexed
from outcry.node.api.topics import Topic
from outcry.node.execution.feed import ChatUpdate, Update

SNAPSHOT_MESSAGES: Final = 50
UPDATE_MESSAGES_MAX: Final = 50  # more at once come in several updates


class ChatChannel(StatelessChannel):
    def __init__(self, services: Services) -> None:
        self._services = services

    async def snapshot(self, topic: Topic, _publish: Publish) -> Snapshot:
        node = self._services.node
        kept = await self._services.read(_newest, node.chat, topic.room or "")
        data = ChatData(message_views(kept))
        return Snapshot(node.exchange.height, data, frozenset(item.cid for item in kept))

    def changes(self, update: Update, topics: Collection[Topic]) -> Iterator[Change]:
        height = self._services.node.exchange.height
        for topic, kept in _by_topic(update, topics, _topic_of_public):
            yield Change(topic, height, ChatData(message_views(kept)), kept[-1].cid, "messages")


class PrivateChannel(StatelessChannel):
    def __init__(self, services: Services) -> None:
        self._services = services

    async def snapshot(self, _topic: Topic, _publish: Publish) -> Snapshot:
        return Snapshot(self._services.node.exchange.height, SealedData([]), frozenset())

    def changes(self, update: Update, topics: Collection[Topic]) -> Iterator[Change]:
        height = self._services.node.exchange.height
        for topic, kept in _by_topic(update, topics, _topic_of_private):
            yield Change(topic, height, SealedData(sealed_views(kept)), kept[-1].cid, "messages")


def _newest(chat: ChatService, room: str) -> list[KeptMessage]:
    return chat.history(room, SNAPSHOT_MESSAGES)


def _topic_of_public(kept: KeptMessage) -> Topic | None:
    message = kept.message
    return Topic("chat", room=message.room) if isinstance(message, Message) else None


def _topic_of_private(kept: KeptMessage) -> Topic | None:
    message = kept.message
    return Topic("private", room=hexed(message.room)) if isinstance(message, Sealed) else None


def _by_topic(
    update: Update, topics: Collection[Topic], topic_of: Callable[[KeptMessage], Topic | None]
) -> Iterator[tuple[Topic, list[KeptMessage]]]:
    """The messages of an update for each of `topics`, cut where they are too many for one."""
    found: dict[Topic, list[KeptMessage]] = {}
    for kept in update.messages if isinstance(update, ChatUpdate) else ():
        topic = topic_of(kept)
        if topic is not None and topic in topics:
            found.setdefault(topic, []).append(kept)
    for topic, messages in found.items():
        for start in range(0, len(messages), UPDATE_MESSAGES_MAX):
            yield topic, messages[start : start + UPDATE_MESSAGES_MAX]
