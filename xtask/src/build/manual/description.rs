//! Gives each page of the manual its own description, for search engines and link previews.

use super::links;

const TAG: &str = "<meta name=\"description\" content=\"";

/// The built page, with the first sentence of its source in place of the book's description.
pub fn replace(html: &str, markdown: &str) -> String {
    let markdown = markdown.replace("\r\n", "\n");
    let paragraph = markdown
        .split("\n\n")
        .find(|text| text.starts_with(|first: char| first.is_alphabetic() || "`*".contains(first)));
    let place = html.split_once(TAG).and_then(|(before, rest)| Some((before, rest.split_once('"')?.1)));
    let (Some(paragraph), Some((before, after))) = (paragraph, place) else { return html.to_owned() };
    let text = links::retarget(paragraph, |_| None).replace(['`', '*'], "").replace('\n', " ");
    let sentence = text.split_inclusive(". ").next().unwrap_or_default().trim();
    let escaped = html_escape::encode_double_quoted_attribute(sentence);
    format!("{before}{TAG}{escaped}\"{after}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_description_is_the_first_sentence_as_plain_text() {
        let described = replace(&format!("{TAG}Book\">"), "# Raft\n\nWith `\"raft\"`,\n[servers](a.md) vote. More.\n");
        assert_eq!(described, format!("{TAG}With &quot;raft&quot;, servers vote.\">"));
    }
}
