"""The two roots of every error tree in Outcry.

RemoteFault   a peer, a trader or a chain broke a rule: only its message is rejected
LocalFault    this process broke a rule or lost data: it stops before it signs anything

Every class that can reach a person carries a `code` that never changes; its sentence may
improve. A code says nothing about the package: `scripts/errors.py` prints the next free one.
"""


class Fault(Exception):
    """An error with a stable code, a sentence, and a next step for the person who reads it.

    The next step is what follows the last semicolon of the sentence. If there is none, it is the
    class' `advice`, which therefore contains no semicolon.

        class NoLoans(ActionFault, code="E133"):
            advice = "use a network that has them"
    """

    code: str = "E000"
    advice: str = ""
    http_status: int = 0  # if a route raises it, and the API has no status for its code

    def __init_subclass__(cls, code: str = "", http_status: int = 0) -> None:
        super().__init_subclass__()
        if code:
            cls.code = code
        if http_status:
            cls.http_status = http_status

    @property
    def sentence(self) -> str:
        """What went wrong, for a person."""
        return str(self.args[0]) if self.args else self.__class__.__name__

    def told(self) -> tuple[str, str]:
        """What went wrong, and the next step, which is empty if none is known.

        The step is the fault's own `advice`, else the end of the sentence, else that of its class.
        """
        sentence, own = self.sentence, str(vars(self).get("advice", ""))
        if not own and "; " in sentence:
            sentence, _, own = sentence.rpartition("; ")
        return sentence, own or self.advice


class RemoteFault(Fault):
    """The base of errors in which the sender broke a rule; this process is unharmed."""


class LocalFault(Fault):
    """The base of errors after which this process cannot go on without risking a contradiction."""
