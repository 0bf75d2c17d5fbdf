"""Lists the client events that every run has, whatever the fault. A run without them proves
nothing."""

from checker.nemesis import Gap


def done(row: str, fault: str) -> Gap:
    return Gap(row, fault, "in every run", "done")


GAPS = [
    done("R60", "a publisher at QoS 2 goes on with PUBLISH or PUBREL on another connection"),
    done("R61", "the same for what is sent to subscribers"),
    done("R62", "publishers say again with DUP what was not answered"),
    Gap("R63", "packet ids begin anew", "those of publishers in every run, those of the broker only in "
        "long ones, and in tests/faults"),
    Gap("R64", "what a message consists of stays as it was", "payload, topic, QoS, RETAIN and order; "
        "tests/faults has the properties of 5.0"),
    Gap("R65", "retained messages are replaced and cleared",
        "in every run; who may read what of several writers is only judged at the end"),
    done("R66", "clients with a will die, leave, leave it behind, are pushed out, or are back in time"),
    done("R67", "sessions are resumed, end, or are new"),
]
