"""A mistake in a feature's declarations is an error that names the remedy."""

from unittest.mock import MagicMock

import msgspec
import pytest

from outcry.client.namespace import TraderNamespace
from outcry.exchange.types.actions import Action
from outcry.features.notes.service import settings
from outcry.features.parts import Declaration
from outcry.features.parts.api import ApiPart
from outcry.features.rooms.service import service as rooms
from outcry.node import config
from outcry.node.api.channels import registry
from outcry.node.service import service_types


def test_an_action_of_no_feature_is_not_blamed_on_the_input():
    with pytest.raises(TypeError, match="no feature has Action"):
        TraderNamespace._check(Action(), "this is no motto")


def test_a_feature_has_one_part_of_each_kind():
    with pytest.raises(TypeError, match="merge them"):
        Declaration(ApiPart(), ApiPart())


def test_a_misspelt_field_is_refused():
    with pytest.raises(TypeError, match="rotues"):
        ApiPart(rotues=list)


def test_a_declared_name_must_exist(monkeypatch):
    monkeypatch.delattr(rooms, "RoomsService")
    with pytest.raises(AttributeError, match="RoomsService"):
        service_types()


def test_a_topic_needs_its_channel(monkeypatch):
    monkeypatch.setitem(registry.TOPICS, "mottos", registry.TOPICS["account"])
    with pytest.raises(TypeError, match="mottos in both"):
        registry.make_channels(MagicMock())


def test_a_section_must_refuse_unknown_settings(monkeypatch):
    monkeypatch.setattr(settings, "PoolSection", msgspec.defstruct("Lax", []))
    with pytest.raises(TypeError, match="forbid_unknown_fields"):
        list(config._feature_sections())
