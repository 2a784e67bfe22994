//! Adapts the links of the pages in `docs/` to the place where they are published.

/// The page with each link's target replaced. A link for which `target` returns `None` becomes plain text.
pub fn retarget(page: &str, target: impl Fn(&str) -> Option<String>) -> String {
    let mut pieces = page.split('[');
    let mut result = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        match piece.split_once("](").and_then(|(text, rest)| Some((text, rest.split_once(')')?))) {
            Some((text, (old, rest))) => match target(old) {
                Some(new) => result.extend(["[", text, "](", &new, ")", rest]),
                None => result.extend([text, rest]),
            },
            None => result.extend(["[", piece]),
        }
    }
    result
}

/// The page `name` of `docs/`, with links that work in the site's folder `manual/`.
pub fn for_site(name: &str, page: &str) -> String {
    let root = "../".repeat(name.matches('/').count() + 1);
    let page = retarget(page, |target| match target.strip_prefix(&root) {
        // Of the checkout's files, the site has only the exercises.
        Some(path) => path.starts_with("exercises/").then(|| target.to_owned()),
        None => Some(target.replace("README.md", "index.md")),
    });
    link_addresses(&page, &root)
}

/// Makes a link of each address of the site that is written as code, such as `#/course/one-copy`.
fn link_addresses(page: &str, root: &str) -> String {
    let target = |code: &str| {
        let is_pattern = code.contains(|letter: char| letter.is_ascii_uppercase() || letter == '…');
        let is_page = ["article.html", "article-2.html", "nines/"].contains(&code);
        let is_route = (code.starts_with("#/") && !is_pattern) || code == "?lab";
        let is_run = code.strip_prefix("#r3.").is_some_and(|run| run.len() > 20);
        (is_page || is_route || is_run).then(|| format!("{root}{}{code}", if is_page { "" } else { "index.html" }))
    };
    let mut is_fenced = false;
    let link_line = |line: &str| {
        is_fenced ^= line.starts_with("```");
        if is_fenced || line.starts_with("    ") {
            return line.to_owned();
        }
        let pieces = line.split('`').enumerate().map(|(index, piece)| match (index % 2, target(piece)) {
            (0, _) => piece.to_owned(),
            (_, Some(target)) => format!("[`{piece}`]({target})"),
            (_, None) => format!("`{piece}`"),
        });
        if line.matches('`').count().is_multiple_of(2) { pieces.collect() } else { line.to_owned() }
    };
    page.split_inclusive('\n').map(link_line).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_lead_into_the_site_or_become_text() {
        let page = "`[[at]]`, [a](../../exercises/a.toml), [`b`](../../b.rs), [c](../c.md#d) and [e](README.md#f).";
        let expected = "`[[at]]`, [a](../../exercises/a.toml), `b`, [c](../c.md#d) and [e](index.md#f).";
        assert_eq!(for_site("teaching/a.md", page), expected);
    }

    #[test]
    fn addresses_become_links_but_patterns_and_code_blocks_do_not() {
        let unchanged = "`#/course/NAME` and `#r3.…`\n```text\n`#/course`\n```\n";
        assert_eq!(for_site("a.md", unchanged), unchanged);
        assert_eq!(
            for_site("a.md", "See `#/course` and `nines/`.\n"),
            "See [`#/course`](../index.html#/course) and [`nines/`](../nines/).\n"
        );
    }
}
