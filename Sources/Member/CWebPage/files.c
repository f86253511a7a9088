#include "CWebPage.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char index_html[] = {
#embed "Files/index.html"
};
static const unsigned char style_css[] = {
#embed "Files/style.css"
};
static const unsigned char icon_svg[] = {
#embed "Files/icon.svg"
};
static const unsigned char app_js[] = {
#embed "Files/app.js"
};
static const unsigned char dom_js[] = {
#embed "Files/dom.js"
};
static const unsigned char format_js[] = {
#embed "Files/format.js"
};
static const unsigned char stream_js[] = {
#embed "Files/stream.js"
};
static const unsigned char overview_js[] = {
#embed "Files/overview.js"
};
static const unsigned char keys_js[] = {
#embed "Files/keys.js"
};
static const unsigned char values_js[] = {
#embed "Files/values.js"
};
static const unsigned char coordination_js[] = {
#embed "Files/coordination.js"
};
static const unsigned char registries_js[] = {
#embed "Files/registries.js"
};
static const unsigned char policies_js[] = {
#embed "Files/policies.js"
};
static const unsigned char work_js[] = {
#embed "Files/work.js"
};
static const unsigned char links_js[] = {
#embed "Files/links.js"
};
static const unsigned char journal_js[] = {
#embed "Files/journal.js"
};

static const cwebpage_file files[] = {
    {"index.html", index_html, sizeof index_html},
    {"style.css", style_css, sizeof style_css},
    {"icon.svg", icon_svg, sizeof icon_svg},
    {"app.js", app_js, sizeof app_js},
    {"dom.js", dom_js, sizeof dom_js},
    {"format.js", format_js, sizeof format_js},
    {"stream.js", stream_js, sizeof stream_js},
    {"overview.js", overview_js, sizeof overview_js},
    {"keys.js", keys_js, sizeof keys_js},
    {"values.js", values_js, sizeof values_js},
    {"coordination.js", coordination_js, sizeof coordination_js},
    {"registries.js", registries_js, sizeof registries_js},
    {"policies.js", policies_js, sizeof policies_js},
    {"work.js", work_js, sizeof work_js},
    {"links.js", links_js, sizeof links_js},
    {"journal.js", journal_js, sizeof journal_js},
};

const cwebpage_file *cwebpage_file_at(size_t index) {
    return index < sizeof files / sizeof files[0] ? &files[index] : NULL;
}
