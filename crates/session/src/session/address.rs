//! Finds the run in an address that *Share* has made.

/// What an address refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SharedAddress<'a> {
    /// A link, such as `r3.…`.
    Run(&'a str),
    /// The slug of a built-in scenario.
    Example(&'a str),
}

impl<'a> SharedAddress<'a> {
    /// Reads a link, or the address of a page or a figure that shows a run. `None` if the text is something else.
    #[must_use]
    pub fn parse(text: &'a str) -> Option<Self> {
        let text = text.trim();
        if text.contains('\n') {
            return None;
        }
        let Some((page, fragment)) = text.split_once('#') else {
            return if text.contains("://") { Self::from_page(text) } else { Self::from_link(text) };
        };
        Self::from_figure(fragment).or_else(|| Self::from_route(fragment)).or_else(|| Self::from_page(page))
    }

    /// A figure's fragment has parameters, as in `step=1&link=r3.…`.
    fn from_figure(fragment: &'a str) -> Option<Self> {
        fragment.split('&').find_map(|parameter| match parameter.split_once('=')? {
            ("link", link) => Self::from_link(link),
            ("scenario", slug) => Some(Self::Example(slug)),
            _ => None,
        })
    }

    /// A route may precede the link, and options may follow it, as in `/view/r3.…?table`.
    fn from_route(fragment: &'a str) -> Option<Self> {
        let path = without_query(fragment);
        match path.strip_prefix("/example/") {
            Some(slug) => Some(Self::Example(slug)),
            None => Self::from_link(path.rsplit(['#', '/']).next()?),
        }
    }

    /// Each example has a page of its own, for link previews.
    fn from_page(address: &'a str) -> Option<Self> {
        let (folder, file) = without_query(address).rsplit_once('/')?;
        if folder.ends_with("/example") {
            return Some(Self::Example(file.trim_end_matches(".html")));
        }
        Self::from_link(file)
    }

    fn from_link(text: &'a str) -> Option<Self> {
        let link = without_query(text);
        let (version, content) = link.strip_prefix('r')?.split_once('.')?;
        let is_version = !version.is_empty() && version.bytes().all(|byte| byte.is_ascii_digit());
        (is_version && content != "toml").then_some(Self::Run(link))
    }
}

fn without_query(text: &str) -> &str {
    text.split_once('?').map_or(text, |(path, _)| path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_is_distinguished_from_a_name_and_from_a_scenario() {
        for text in ["r2.abc", "#r2.abc", "https://example.org/a?b=c#r2.abc", " r2.abc\r\n", "a.html#task/r2.abc"] {
            assert_eq!(SharedAddress::parse(text), Some(SharedAddress::Run("r2.abc")), "{text}");
        }
        for text in ["rot-caught", "r2.toml", "r.abc", "ring.abc", "version = 2\n#r2.abc", "a#/end", "a/example/b", ""]
        {
            assert_eq!(SharedAddress::parse(text), None, "{text}");
        }
    }
}
