"""The rows of the table: how people save a file, and the verdict on it for each kind of content."""

import base64
import dataclasses
import hashlib
import pathlib
import re
import textwrap


@dataclasses.dataclass(frozen=True)
class Verdict:
    """A warning or refusal names the file, and the expression `cause` is found in it."""

    cause: str = ""
    is_refusal: bool = False
    is_as_meant: bool = True


READ = Verdict()
ANOTHER_GOOD_FILE = Verdict(is_as_meant=False)  # Nothing shows that a list should be longer, or a key.


def warned(cause):
    return Verdict(cause)


def kept(cause):
    """The file may mean what it says, so it is taken literally, with a warning."""
    return Verdict(cause, is_as_meant=False)


def refused(cause):
    return Verdict(cause, is_refusal=True, is_as_meant=False)


def der_of(pem):
    return base64.b64decode(pem.split("-----")[2])


def mosquitto_line(user, password):
    salt = user.encode().ljust(12, b".")
    digest = hashlib.pbkdf2_hmac("sha512", password.encode(), salt, 101)
    return f"{user}:$7$101${base64.b64encode(salt).decode()}${base64.b64encode(digest).decode()}\n"


def windows(text):
    return text.replace("\n", "\r\n")


# These turn a text whose last line has its end into a text or into bytes. Further forms are in `Samples.others`.
FORMS = {
    "plain": str,
    "byte-order-mark": lambda text: "\ufeff" + text,
    "utf16-le": lambda text: windows("\ufeff" + text).encode("utf-16-le"),
    "utf16-be": lambda text: ("\ufeff" + text).encode("utf-16-be"),
    "utf16-unmarked": lambda text: text.encode("utf-16-le"),
    "crlf": windows,
    "cr": lambda text: text.replace("\n", "\r"),
    "empty-last-line": lambda text: text + "\n",
    "empty-first-line": lambda text: "\n" + text,
    "no-last-line-end": lambda text: text[:-1],
    "trailing-blank": lambda text: text.replace("\n", " \n"),
    "no-break-space": lambda text: text[:-1] + "\u00a0\n",
    "quotes": lambda text: f'"{text[:-1]}"\n',
    "quoted-name": lambda text: re.sub(r"(?m)^(\w+):", r'"\1":', text),
    "joined-lines": lambda text: text.replace("\n", "") + "\n",
    "truncated": lambda text: text[:len(text) // 4],
    "der": der_of,
    "bag-attributes": lambda text: "Bag Attributes\n    localKeyID: 01 00\n" + text,
    "indented": lambda text: textwrap.indent(text, "    "),
    "empty": lambda text: "",
    "exposed": str,
}


def save(path, content):
    path.touch(0o600)
    path.write_bytes(content.encode() if isinstance(content, str) else content)
    return str(path)


def saved_as(form, file):
    """Returns the path of a copy of a plain file in that form."""
    return save(pathlib.Path(f"{file}.{form}"), FORMS[form](pathlib.Path(file).read_text()))


def odd_tls_files(authority, own, key_option="key_file"):
    """Yields options with which a client trusts the authority and shows its own certificate."""
    ca_first = save(pathlib.Path(f"{own.certificate}.ca-first"), pathlib.Path(authority.certificate).read_text() + own.text())
    for form, chain in [("der", own.certificate), ("utf16-le", ca_first), ("cr", own.certificate)]:
        yield {"ca_file": saved_as(form, authority.certificate), "certificate_file": saved_as(form, chain),
               key_option: saved_as(form, own.key)}


def odd_passwords(file):
    return [{"password_file": saved_as(form, file)} for form in ("utf16-le", "empty-last-line")]


def each(forms, verdict):
    return dict.fromkeys(forms.split(), verdict)


WIDE = "utf16-le utf16-be utf16-unmarked"
TEXT = (each(f"plain byte-order-mark {WIDE} crlf cr empty-last-line empty-first-line no-last-line-end trailing-blank exposed", READ)
        | {"missing": refused("No such file|does not exist"), "folder": refused("directory|folder"), "empty": refused("empty")})
PRIVATE = {"exposed": warned("others")}

PEM = TEXT | {"der": READ, "bag-attributes": READ, "truncated": refused("broken|no private key"), "quotes": refused("quot"),
              "indented": READ, "joined-lines": refused("line ends"), "wrong-kind": refused("block of the kind")}
AUTHORITIES = PEM | each("bundle bundle-with-marks bundle-joined", READ)
CERTIFICATE = PEM | {"ca-first": READ, "key-and-certificate": READ, "expired": kept("expired"), "pkcs12": refused("pkcs12")}
SERVER_KEY = PEM | {"key-and-certificate": READ, "encrypted": refused("encrypted"), "another-key": refused("not the key")}
CLIENT_KEY = SERVER_KEY | PRIVATE
PUBLIC_KEY = PEM | each("truncated wrong-kind empty", refused("PEM|no valid public key")) | each("joined-lines quotes", READ)

PASSWORD = TEXT | PRIVATE | each(WIDE, warned("UTF-16")) | {
    "empty-last-line": warned("empty line"), "trailing-blank": kept("blank"), "quotes": kept("quotes"),
    "no-break-space": kept("space"), "empty-first-line": kept("several lines"), "wrong-kind": kept("several lines")}
PASSWORD_OR_NONE = PASSWORD | {"empty": kept("empty")}
ONE_LINE = PASSWORD | each("empty-first-line wrong-kind", refused("one line"))
ONE_WORD = ONE_LINE | each("trailing-blank no-break-space", refused("without blanks"))
SIGNING_KEY = PASSWORD | each(WIDE, kept("UTF-16")) | {"empty-last-line": kept("empty line")}
VERIFYING_KEY = PASSWORD | {"byte-order-mark": warned("byte order mark"), "cr": warned("carriage return"),
                            "truncated": refused("32"), "wrong-kind": refused("PEM|public")}

LIST = TEXT | {"empty": ANOTHER_GOOD_FILE} | each("quotes joined-lines truncated wrong-kind", refused(r"\d: \w"))
PASSWORDS = LIST | PRIVATE | {"quoted-name": kept("quot")}
HEADERS = TEXT | PRIVATE | each("quotes truncated no-break-space wrong-kind", refused("header"))
SHARED_KEYS = PASSWORDS | {"joined-lines": kept(":1: .*joined"), "no-break-space": READ, "truncated": ANOTHER_GOOD_FILE}
