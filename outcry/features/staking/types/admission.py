"""The motions by which operators decide who may get a seat in the validator set."""

from typing import Final

from outcry.exchange.types.resolutions import Motion
from outcry.primitives.codec import Bytes20

ADMISSION_MAJORITY_PPM: Final = 666_667  # more than two thirds of the power


class AdmitValidator(Motion, tag=170):
    """Let the validator that `operator` has registered be elected."""

    kind = "validator"
    weight = 5
    majority_ppm = ADMISSION_MAJORITY_PPM

    operator: Bytes20

    def topic(self) -> str:
        return f"{self.kind} {self.operator.hex()}"

    def text(self) -> str:
        return f"admit the validator of 0x{self.operator.hex()} (two thirds suffice)"


class SetAdmission(Motion, tag=171):
    """Require from now on that each candidate is admitted, or end that requirement."""

    kind = "admission"
    weight = 5

    is_required: bool

    def text(self) -> str:
        return "candidates need admission" if self.is_required else "candidates need no admission"
