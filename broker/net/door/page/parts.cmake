# The parts of the page, in the order in which they are joined. The scripts share one scope.
set(PAGE_STYLES page.css)
set(PAGE_SCRIPTS page.js)
