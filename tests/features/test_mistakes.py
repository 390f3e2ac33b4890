"""A mistake in a feature's declarations is an error that names the remedy."""

from unittest.mock import MagicMock

import msgspec
import pytest

from outcry import features
from outcry.cli.extensions import doctor_checks
from outcry.client.namespace import TraderNamespace
from outcry.exchange.protocol.rules import Rules
from outcry.exchange.types.actions import Action
from outcry.features.notes.service import settings
from outcry.features.rooms import service as rooms
from outcry.node import config
from outcry.node.api.channels import registry


def test_a_version_cannot_have_a_feature_that_is_not_listed():
    with pytest.raises(LookupError, match=r"NAMES .* lacks 'motos'"):
        Rules.feature("motos")


def test_an_action_of_no_version_is_not_blamed_on_the_input():
    with pytest.raises(TypeError, match="no version"):
        TraderNamespace._check(Action(), "this is no motto")


def test_a_list_that_is_exported_must_exist(monkeypatch):
    monkeypatch.delattr(rooms, "SERVICES")
    monkeypatch.delattr(rooms.service, "SERVICES")
    with pytest.raises(ImportError, match="cannot export SERVICES"):
        features.declared("service", "SERVICES")


def test_a_hook_refuses_a_function_of_another_module():
    with pytest.raises(TypeError, match=r"cli\.doctor"):
        doctor_checks.add(lambda: None)


def test_a_topic_needs_its_channel(monkeypatch):
    monkeypatch.setitem(registry.TOPICS, "mottos", registry.TOPICS["account"])
    with pytest.raises(TypeError, match="mottos in both"):
        registry.make_channels(MagicMock())


def test_a_section_must_refuse_unknown_settings(monkeypatch):
    monkeypatch.setattr(settings, "SETTINGS", [("mottos", msgspec.defstruct("Lax", []))])
    with pytest.raises(TypeError, match="forbid_unknown_fields"):
        list(config._feature_sections())
