# The parts of the page, in the order in which they are joined. The scripts share one scope.
set(PAGE_STYLES ../../../admin/page/page.css page.css)
set(PAGE_SCRIPTS ../../../admin/page/script/dom.js requests.js page.js)
