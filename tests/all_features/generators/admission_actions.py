"""Generators for the motions on the admission of validators."""

from outcry.exchange.types.actions import Action
from outcry.features.staking.types.admission import AdmitValidator, SetAdmission
from tests.all_features.actions import generates
from tests.all_features.scenario import OWNERS
from tests.all_features.values import Draw


@generates(AdmitValidator, "staking", 0.7, "validators")
def _admit(draw: Draw) -> Action:
    waiting = sorted(filter(draw.exchange.awaits_admission, OWNERS))
    return AdmitValidator(draw.one(*(waiting or OWNERS)))


@generates(SetAdmission, "staking", 0.5, "validators")
def _set_admission(draw: Draw) -> Action:
    return SetAdmission(draw.chance(0.8))
