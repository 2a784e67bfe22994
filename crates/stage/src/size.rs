//! Observes an element's size, which changes as its neighbours grow and shrink.

use wasm_bindgen::JsCast;
use wasm_bindgen::closure::Closure;
use web_sys::{Element, ResizeObserver};

/// Calls a callback whenever the element is resized, until this is dropped.
pub struct SizeObserver {
    element: Element,
    observer: ResizeObserver,
    /// Keeps the observer's callback alive.
    _on_resize: Closure<dyn FnMut()>,
}

impl SizeObserver {
    /// Starts observing. Returns `None` if the browser can't create the observer.
    pub fn new(element: Element, on_resize: impl FnMut() + 'static) -> Option<Self> {
        let on_resize = Closure::new(on_resize);
        let observer = ResizeObserver::new(on_resize.as_ref().unchecked_ref()).ok()?;
        observer.observe(&element);
        Some(Self { element, observer, _on_resize: on_resize })
    }

    /// Whether this is the watched element.
    #[must_use]
    pub fn is(&self, element: &Element) -> bool {
        self.element == *element
    }
}

impl Drop for SizeObserver {
    fn drop(&mut self) {
        self.observer.disconnect();
    }
}
