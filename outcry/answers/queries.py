"""A query of the API, declared once: the route, the OpenAPI entry and clients' calls follow.

LOANS = Query("/v1/loans", "The lenders and their loans", LoansView)
Route.of(LOANS, read_loans)          # in a node
await viewer.query(LOANS)            # in the SDK
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Generic, TypeVar
from urllib.parse import quote

import msgspec

Response = TypeVar("Response")


class Nothing(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The empty type of a request without parameters, or without a body."""


@dataclass(frozen=True)
class Query(Generic[Response]):
    """A GET request with a response in JSON. `parameters` include the names in braces in `path`."""

    path: str
    summary: str
    response: type[Response]
    parameters: type[msgspec.Struct] = Nothing

    def request(self, given: Mapping[str, Any]) -> tuple[str, dict[str, Any]]:
        """The path with its parameters filled in, and the other parameters by their HTTP names.

        Errors: TypeError if a parameter is unknown, or if one of the path is missing.
        """
        kind = self.parameters
        names = dict(zip(kind.__struct_fields__, kind.__struct_encode_fields__, strict=True))
        if unknown := given.keys() - names.keys():
            raise TypeError(f"{self.path} has no parameter {min(unknown)}")
        rest = {names[name]: value for name, value in given.items()}
        segments = self.path.split("/")
        for place, segment in enumerate(segments):
            if segment.startswith("{"):
                if (value := rest.pop(segment[1:-1], None)) is None:
                    raise TypeError(f"{self.path} needs the parameter {segment[1:-1]}")
                segments[place] = quote(str(value), safe="")
        return "/".join(segments), rest
