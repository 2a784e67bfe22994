//! The dialog that shows the bytes of a file.

use gloo::file::ObjectUrl;
use yew::prelude::*;

use super::modal::Modal;
use crate::act::{Act, FilePreview};
use crate::browser::files::{self, PreviewKind};
use crate::labels;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct PreviewProps {
    pub(crate) file_preview: FilePreview,
    pub(crate) act: Callback<Act>,
}

/// Shows a file's bytes. The object URL is revoked when the component is dropped.
pub(crate) struct Preview {
    url: ObjectUrl,
}

impl Component for Preview {
    type Message = ();
    type Properties = PreviewProps;

    fn create(ctx: &Context<Self>) -> Self {
        let file_preview = &ctx.props().file_preview;
        Self { url: files::object_url(&file_preview.name, &file_preview.content) }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let PreviewProps { file_preview, act } = ctx.props();
        let FilePreview { name, origin, content } = file_preview;
        let body = match files::preview_kind(name, content) {
            PreviewKind::Image => {
                html! { <img class="preview-image" src={self.url.to_string()} alt={format!("{name}, {origin}")} /> }
            }
            PreviewKind::Text => {
                html! { <pre class="preview-text" tabindex="0">{ String::from_utf8_lossy(content.bytes()).into_owned() }</pre> }
            }
            PreviewKind::Bytes => html! {
                <>
                    if files::media_type(name) == "application/pdf" {
                        <p><a href={self.url.to_string()} target="_blank" rel="noopener">{ "Open it in a new tab" }</a></p>
                    }
                    <pre class="preview-text" tabindex="0">{ files::hex(content) }</pre>
                </>
            },
        };
        let download = {
            let act = act.clone();
            let file_preview = file_preview.clone();
            Callback::from(move |_: MouseEvent| act.emit(Act::Download(file_preview.clone())))
        };
        html! {
            <Modal title={name.clone()} act={act.clone()} wide=true>
                <p class="note" data-testid="preview">{ format!("{origin} · {} · checksum {:08x}", labels::size(content.size_bytes()), content.checksum()) }</p>
                { body }
                <div class="modal-actions"><button class="next" data-testid="preview-download" onclick={download}>{ "Download" }</button></div>
            </Modal>
        }
    }
}
