"""The errors at which the setup of a validator stops. It can be repeated after each of them."""

from outcry.primitives.faults import LocalFault


class SetupBlocked(LocalFault, code="E993"):
    """The validator's node does not run, or has failed a check of its setup."""

    advice = "remove the cause, then repeat the command"


class ServiceUnavailable(LocalFault, code="E994"):
    """systemd cannot run the validator's node as a service of this user."""

    advice = "start the node as docs/operations/node.md says, then repeat with --no-service"
