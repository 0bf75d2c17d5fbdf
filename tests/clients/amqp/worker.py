"""This program sends or receives numbers until it is killed, and connects again after each failure.

    worker.py PORT_FILE send ADDRESS COUNT      prints each number that was accepted; none is sent twice
    worker.py PORT_FILE receive ADDRESS NAME    prints each number before it accepts it; a link with a NAME is durable
"""

import collections
import pathlib
import sys
import time

from kit.amqp import AmqpClient

IN_FLIGHT = 50
RETRY_SECONDS = 0.05


def say(word):
    sys.stdout.write(f"{word}\n")  # One write leaves no half line at a kill.
    sys.stdout.flush()


def send(sender, numbers):
    waiting = collections.deque()
    while True:
        while len(waiting) < IN_FLIGHT and (number := next(numbers, None)) is not None:
            waiting.append((number, sender.start(b"%d" % number)))
        if not waiting:
            sys.exit()
        number, delivery = waiting.popleft()
        if sender.outcome(delivery) == "accepted":
            say(number)


def receive(receiver):
    say("attached")
    while True:
        message = receiver.receive(seconds=float("inf"))
        say(int(message.payload))
        message.settle()


def main(port_file, role, address, argument):
    numbers = iter(range(int(argument))) if role == "send" else None
    while True:
        try:
            with AmqpClient(int(pathlib.Path(port_file).read_text())) as client:
                send(client.sender(address), numbers) if numbers else receive(client.receiver(address, durable=argument))
        except ConnectionError:
            time.sleep(RETRY_SECONDS)


if __name__ == "__main__":
    main(*sys.argv[1:])
