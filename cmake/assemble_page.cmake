# Puts the styles and scripts that parts.cmake lists into page.html, and writes the result as the C++
# source of `assembled_page`.
#
#   cmake -DFOLDER=FOLDER -DROOM=ROOM -DOUTPUT=FILE -P assemble_page.cmake
cmake_minimum_required(VERSION 4.4)
include("${FOLDER}/parts.cmake")

function(read_joined result)
  set(all "")
  foreach(name IN LISTS ARGN)
    file(READ "${FOLDER}/${name}" text)
    string(APPEND all "${text}")
  endforeach()
  set(${result} "${all}" PARENT_SCOPE)
endfunction()

# Leaves out indentation and the comments that have lines of their own, which hold most of the types.
# A string of the page must therefore not rely on the indentation of its lines.
function(compact name)
  string(REGEX REPLACE "\n +" "\n" text "\n${${name}}")
  string(REGEX REPLACE "\n//[^\n]*" "" text "${text}")
  string(REGEX REPLACE "\n/\\*[^*]*\\*+([^/*][^*]*\\*+)*/" "\n" text "${text}")
  string(REGEX REPLACE "\n+" "\n" text "${text}")
  set(${name} "${text}" PARENT_SCOPE)
endfunction()

function(append_array name digits)
  string(REGEX REPLACE "(..)" "0x\\1," bytes "${digits}")
  set(arrays "${arrays}constexpr unsigned char ${name}[] = {${bytes}};\n" PARENT_SCOPE)
endfunction()

read_joined(STYLE ${PAGE_STYLES})
read_joined(SCRIPT ${PAGE_SCRIPTS})
compact(STYLE)
compact(SCRIPT)
read_joined(html page.html)
string(REPLACE "@STYLE@" "${STYLE}" html "${html}")
string(REPLACE "@SCRIPT@" "${SCRIPT}" html "${html}")

string(HEX "${html}" html_digits)
string(SHA256 script_digits "${SCRIPT}")
string(SHA256 style_digits "${STYLE}")
append_array(kHtml "${html_digits}")
append_array(kScriptSha256 "${script_digits}")
append_array(kStyleSha256 "${style_digits}")
file(WRITE "${OUTPUT}" "#include \"base/encoding/web_page.h\"
namespace godwit::${ROOM} {
${arrays}AssembledPage assembled_page() { return {kHtml, kScriptSha256, kStyleSha256}; }
}
")
