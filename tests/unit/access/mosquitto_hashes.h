// mosquitto_passwd 2.0 has made these hashes of one password.
#pragma once

#include <string_view>

namespace godwit::access {

inline constexpr std::string_view kMosquittoPassword = "open sesame";
inline constexpr char kMosquittoSha512[] =
    "$6$C8+AKBhF/KPTgM8Q$"
    "DW+abG9OBkcoqEJA0zr496eI4jr/4w6WtjDVXMJgv2wai3TL7NqrYyX+oBit4GXi97AQftSKv14cVLb01/MzAw==";
inline constexpr char kMosquittoPbkdf2[] =
    "$7$101$bChGoXk0r5/PDPcs$"
    "npFsT/UtAdW8kOJ5/uG5q7Xg5tXsFULr2V3rN6wWjA+IXJy/+61GzRlA2/NYaZfFZX0R5rk3FMmQceLbZov+vA==";

}  // namespace godwit::access
