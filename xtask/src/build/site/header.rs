//! Adds what every page of the site has: the header, and the tags for a link preview.

use std::env;

use anyhow::{Context as _, Result};

/// The variable with the address at which the site is published. Most link previews need it to show the picture.
const SITE_URL: &str = "REPLICARIUM_SITE_URL";

/// The page at `path` with the header from `template`.
pub fn add(page: &str, path: &str, template: &str) -> Result<String> {
    let root = "../".repeat(path.matches('/').count());
    let (head, rest) = page.split_once("</head>").context("it has no </head>")?;
    let body = rest.find("<body").and_then(|at| Some(at + rest[at..].find('>')? + 1)).context("it has no <body>")?;
    let title = between(head, "<title>", "</title>").context("it has no title")?;
    let description = between(head, "<meta name=\"description\" content=\"", "\"").unwrap_or_default();
    let title = html_escape::decode_html_entities(title);
    let preview = preview(&html_escape::encode_double_quoted_attribute(&title), description, &root);
    // The main page has both files in its text. Another page's own styles come later, and so override the site's.
    let head = if path == "index.html" {
        head.to_owned()
    } else {
        let files = format!(
            "\n<link rel=\"stylesheet\" href=\"{root}site/site.css\" />\n<script src=\"{root}site/header.js\"></script>"
        );
        head.replacen("</title>", &format!("</title>{files}"), 1)
    };
    let header: String = template.replace("{{root}}", &root).lines().map(str::trim).collect();
    Ok(format!("{head}{preview}</head>{}\n{header}{}", &rest[..body], &rest[body..]))
}

/// The Open Graph tags of a page. The texts must already be escaped.
pub fn preview(title: &str, description: &str, root: &str) -> String {
    let site = env::var(SITE_URL).ok().filter(|url| !url.is_empty());
    let site = site.map_or_else(|| root.to_owned(), |url| format!("{}/", url.trim_end_matches('/')));
    format!(
        "<meta property=\"og:title\" content=\"{title}\" />\n\
         <meta property=\"og:description\" content=\"{description}\" />\n\
         <meta property=\"og:image\" content=\"{site}site/preview.png\" />\n\
         <meta name=\"twitter:card\" content=\"summary_large_image\" />\n"
    )
}

fn between<'a>(text: &'a str, start: &str, end: &str) -> Option<&'a str> {
    Some(text.split_once(start)?.1.split_once(end)?.0.trim())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_gets_links_from_its_own_folder_and_a_preview_of_its_own_texts() {
        let page = r#"<head><title>A "b"</title><meta name="description" content="C."></head><body class="d"><p>"#;
        let page = add(page, "manual/teaching/a.html", "<a href=\"{{root}}index.html\">\n").unwrap();
        assert!(page.ends_with("<body class=\"d\">\n<a href=\"../../index.html\"><p>"), "{page}");
        for part in
            [r#"og:title" content="A &quot;b&quot;""#, r#"og:description" content="C.""#, "../../site/header.js"]
        {
            assert!(page.contains(part), "{part} in {page}");
        }
        assert!(add("<p>", "a.html", "").is_err());
    }
}
