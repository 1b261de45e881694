/* Built by make fix-console. Contains Preact (MIT). */
var M,Mo,Fs,fe,qt,ht,Oo,ut,Lo,jt,Bt,Io,We=Symbol.for("pv"),_t={},gt=[],Hs=/^m(i|n|o|s|text|space)$/,qo=Array.isArray,Bo=gt.
slice,Ne=Object.assign;function Ae(e){e&&e.parentNode&&e.remove()}function mt(e,t,o,s,r){var i={type:e,props:t,key:o,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:We,__v:r||
++Mo,__i:-1,__u:0};return!r&&M.vnode&&M.vnode(i),i}function p(e){return e.children}function pt(e,t){this.props=e,this.context=t,this.__g=0}function Re(e,t){if(t!=null){for(var o;t<
e.__k.length;t++)if((o=e.__k[t])&&o.__e)return o.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
Re(e.__,e.__i+1)}function Dt(e){(8&e.__g||(e.__g|=8,fe.push(e),ht++))&&qt==M.debounceRendering||((qt=M.debounceRendering)||
queueMicrotask)(Do)}function Do(){try{for(var e,t,o,s,r,i,a,c=1;fe.length;)if(M.__k&&M.__k(),fe.length>c&&fe.sort(Oo),e=
fe.shift(),c=fe.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(o=Ne({constructor:We},t)).__v=t.__v+1,M.vnode&&
M.vnode(o),Ft(r,o,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||Re(t),32&t.__u,a),o.__v=t.__v,o.__.__k[o.__i]=o,Uo(i,o,a),
t.__=t.__e=null,o.__e!=s))for(;(o=o.__)&&o.__c&&!o.props.__P;)o.__e=null,o.__k.some(function(d){return d&&(o.__e=d.__e)})}finally{
(ht=fe.length)&&(qt||queueMicrotask)(Do)}}function jo(e,t,o,s,r,i,a,c,d,m,l){var h,f,u,y,I,P,L,E=s.__k||gt;for(qo(t)||(t=
[t]),d=Us(o,t,E,d,P=t.length),h=0;h<P;h++)(u=o.__k[h])!=null&&(f=~u.__i&&E[u.__i]||_t,u.__i=h,L=Ft(e,u,f,r,i,a,c,d,m,l),
y=u.__e,(f.ref!=u.ref||8&f.__u)&&(f.ref&&Ht(f.ref,null,u,f),u.ref&&l.push(u.ref,u.__c||y,u)),I=I||y,!(4&u.__u)||u.__v&&d&&
d==f.__e&&typeof u.type=="function"?typeof u.type=="function"&&L!==void 0?d=L:y&&(d=y.nextSibling):d=Fo(u,d,e,!f.__v),f.
__&&(f.__=f.__e=null),u.__u&=-21);return o.__e=I,d}function Us(e,t,o,s,r){var i,a,c,d,m,l,h,f,u,y=o.length,I=y,P=0,L=0,E=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=E[i]=mt(null,a):qo(a)?a=E[i]=mt(p,{children:a}):a.constructor===We&&a.__b?a=E[i]=mt(a.type,a.props,a.key,a.ref,
a.__v):E[i]=a,d=i+P,a.__=e,a.__b=e.__b+1,c=null,~(m=a.__i=Gs(a,o,d,I))&&(I--,(c=o[m])&&(c.__u|=2)),c&&c.__v?(a.__u|=16,m==
d-1?P--:m==d+1?P++:m!=d&&(m>d?P--:P++,L=1)):(~m||(r>y?P--:r<y&&P++),typeof a.type!="function"&&(a.__u|=4))):E[i]=null;if(L){
for(l=[],h=[],i=0;i<r;i++)if((a=E[i])&&16&a.__u){for(P=0,f=l.length;P<f;)l[u=P+f>>1]<a.__i?P=u+1:f=u;l[P]=a.__i,h[i]=P+1}
for(P=l.length;i--;)h[i]&&(h[i]==P?P--:E[i].__u|=4)}if(I)for(i=0;i<y;i++)!(c=o[i])||2&c.__u||(c.__e==s&&(s=Re(c)),Ut(c,c));
return s}function Fo(e,t,o,s){var r,i,a,c,d;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=Fo(a,t,o,!1));return t}for(t&&!t.parentNode&&(t=Re(e))&&!t.parentNode&&(t=null),c=e.__e,d=
t;d&&d.nodeType==8;)d=d.nextSibling;for(c!=d&&(!s&&o.moveBefore&&c.parentNode?o.moveBefore(c,t):o.insertBefore(c,t||null)),
t=c;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function Gs(e,t,o,s){var r,i=e.key,a=e.type,c=t[o],d=c&&!(2&c.__u);if(c===null&&i==null||d&&i==c.key&&a==c.type)return o;
if(s>(d?1:0)){for(r=o-1;r>=0;r--)if((c=t[r])&&!(2&c.__u)&&i==c.key&&a==c.type)return r;for(r=o+1;r<t.length;r++)if((c=t[r])&&
!(2&c.__u)&&i==c.key&&a==c.type)return r}return-1}function Eo(e,t,o){o==null&&(o=""),t[0]=="-"?e.setProperty(t,o):e[t]=o}
function dt(e,t,o,s,r){var i,a;if(t=="style")if(typeof o=="string")e.style.cssText=o;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)o&&t in o||Eo(e.style,t);if(o)for(t in o)s&&o[t]===s[t]||Eo(e.style,t,o[t])}else if(t[0]=="o"&&
t[1]=="n")typeof o!="function"&&(o=null),(e.__e||(e.__e={}))[t]=o,o&&typeof s=="function"||(a=Bt[t]||(Bt[t]=Ws(t)),(e.__a||
(e.__a={}))[t]=jt,i=t!=(t=t.replace(Lo,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),o?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=o??"")}catch{}if(typeof o=="function")return;o==null||o===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&o==1?"":o)}}function Ws(e){return function(t){var o=this.__e;if(o){if(o=o[e],t[ut]==null)
t[ut]=jt++;else if(t[ut]<this.__a[e])return;return o(M.event?M.event(t):t)}}}function Ft(e,t,o,s,r,i,a,c,d,m){var l,h,f,
u,y,I,P,L,E,K,H,It,Ro,Co,Te,$o,pe,xe,de=t.type;if(t.constructor!==We)return null;128&o.__u&&(d=32&o.__u,l=o.__c.__z)&&(t.
__u|=d,h=i=[],l.nodeType==8?c=ft(l,i):i.push(l),c=i[0]||c),(l=M.__b)&&l(t);e:if(typeof de=="function"){f=a.length;try{if(L=
t.props,E=(l=de.prototype)&&l.render,K=(l=de.contextType)&&s[l.__c],H=l?K?K.props.value:l.__:s,(u=o.__c)?(t.__c=u,2&u.__g&&
(u.__g|=1)):(E?t.__c=u=new de(L,H):(t.__c=u=new pt(L,H),u.constructor=de,u.render=Vs),K&&K.sub(u),u.state||(u.state={}),
u.__n=s,u.__g|=8,u.__h=[],u.__k=[]),E&&(u.__s||(u.__s=u.state),de.getDerivedStateFromProps&&(u.__s==u.state&&(u.__s=Ne({},
u.__s)),Ne(u.__s,de.getDerivedStateFromProps(L,u.__s)))),y=u.props,I=u.state,u.__v=t,o.__c){if(L!==y&&E&&!de.getDerivedStateFromProps&&
u.componentWillReceiveProps&&u.componentWillReceiveProps(L,H),t.__v==o.__v&&!(8&u.__g)||!(4&u.__g)&&u.shouldComponentUpdate&&
u.shouldComponentUpdate(L,u.__s,H)===!1){t.__v!=o.__v&&(u.props=L,u.state=u.__s,u.__g&=-9),t.__e=o.__e,t.__k=o.__k,t.__k.
some(function(se){se&&(se.__=t)}),gt.push.apply(u.__h,u.__k),u.__k=[],u.__h.length&&a.push(u),c=Re(o);break e}u.componentWillUpdate&&
u.componentWillUpdate(L,u.__s,H),E&&u.componentDidUpdate&&u.__h.push(function(){u.componentDidUpdate(y,I,P)})}else E&&!de.
getDerivedStateFromProps&&u.componentWillMount&&u.componentWillMount(),E&&u.componentDidMount&&u.__h.push(u.componentDidMount);
u.context=H,u.props=L,u.__P=e,u.__g&=-5,It=M.__r,Ro=E?1:25;do u.__g&=-9,It&&It(t),l=u.render(u.props,u.state=u.__s,u.context);while(8&
u.__g&&--Ro);E&&(gt.push.apply(u.__h,u.__k),u.__k=[]),u.state=u.__s,u.getChildContext&&(s=Ne({},s,u.getChildContext())),
E&&o.__c&&u.getSnapshotBeforeUpdate&&(P=u.getSnapshotBeforeUpdate(y,I)),Co=l&&l.type===p&&l.key==null?l.props.children:l,
L.__P&&(l=c,r=(e=L.__P).namespaceURI,d=i=null,o.props&&o.props.__P!=e&&(o.__k.some(function(se){se&&Ut(se,se)}),o.__k=null),
c=o.__k&&Re(o,0)),c=jo(e,Co,t,o,s,r,i,a,c,d,m),L.__P&&(t.__e=null,c=l),t.__u&=-161,h&&h.some(Ae),u.__h.length&&a.push(u),
1&u.__g&&(u.__g&=-4)}catch(se){if(a.length=f,t.__v=null,d||i)if(se&&se.then){if(t.__u|=128|d,i){for(~(pe=i.indexOf(c||void 0))||
(pe=i.length);(xe=i[pe-1])&&xe.nodeType==8;)pe--;for(;pe<i.length;pe++)if(xe=i[pe])if(i[pe]=null,Te){if(xe==$o)break}else{
if(xe.nodeType!=8)break;xe.data.startsWith("$s")&&($o=ft(Te=xe))}}if(!Te){for(;c&&c.nodeType==8&&c.nextSibling;)c=c.nextSibling;
Te=c}(l=ft(Te=t.__c.__z||(t.__c.__z=Te)))?(t.__e=Te,c=l):t.__e=c,c=c&&c.nextSibling}else i&&i.some(Ae);else t.__e=o.__e;
t.__k||(t.__k=o.__k||[]),t.__k.some(function(Po){Po&&(Po.__=t)}),se&&se.then||Ho(t),(l=o.__c)&&l.__v!=t&&((t.__c=l).__v=
t),M.__e(se,t,o)}}else c=t.__e=zs(o.__e,t,o,s,r,i,a,d,m,e);return(l=M.diffed)&&l(t),c}function ft(e,t){if(e&&e.nodeType==
8&&e.data.startsWith("$s"))for(var o=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))o++;else if(e.data.
startsWith("/$s")&&!--o)return e}t&&t.push(e)}}function Ho(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Ho))}function Uo(e,t,o){
for(var s=0;s<o.length;)Ht(o[s++],o[s++],o[s++]);M.__c&&M.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){
i.call(r)})}catch(i){M.__e(i,r.__v)}})}function zs(e,t,o,s,r,i,a,c,d,m){var l,h,f,u,y,I,P,L,E=o.props||_t,K=t.props,H=t.
type;if(H=="svg"?r="http://www.w3.org/2000/svg":H=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.or\
g/1999/xhtml"),i){for(l=0;l<i.length;l++)if((y=i[l])&&(H?y.localName==H:y.nodeType==3)){e=y,i[l]=null;break}}if(!e){if(L=
m.ownerDocument||document,!H)return L.createTextNode(K);e=L.createElementNS(r,H,K.is?K:m),c&&(M.__m&&M.__m(t,i),c=!1),i=
null}if(H){if(m=H=="template"&&e.content||e,i=H=="textarea"&&K.defaultValue!=null?null:i&&Bo.call(m.childNodes),!c&&i)for(E=
{},l=0;l<e.attributes.length;l++)E[(y=e.attributes[l]).name]=y.value;for(l in E)y=E[l],l=="dangerouslySetInnerHTML"?f=y:
l=="children"||l in K||l=="value"&&"defaultValue"in K||l=="checked"&&"defaultChecked"in K||dt(e,l,null,y,r);for(l in K)y=
K[l],l=="children"?u=y:l=="dangerouslySetInnerHTML"?h=y:l=="value"?I=y:l=="checked"?P=y:c&&typeof y!="function"||E[l]===
y||dt(e,l,y,E[l],r);h?(c||f&&(h.__html==f.__html||h.__html==e.innerHTML)||(e.innerHTML=h.__html),t.__k=[]):(f&&(e.textContent=
""),(H=="foreignObject"||r=="http://www.w3.org/1998/Math/MathML"&&Hs.test(H))&&(r="http://www.w3.org/1999/xhtml"),jo(m,u,
t,o,s,r,i,a,i?i[0]:o.__k&&Re(o,0),c,d),i&&i.some(Ae)),c&&H!="textarea"||(l="value",H=="progress"&&I==null?e.removeAttribute(
l):I==null||I===e[l]&&(H!="progress"||I)||dt(e,l,I,E[l],r),l="checked",P!=null&&P!=e[l]&&dt(e,l,P,E[l],r))}else E===K||c&&
e.data==K||(e.data=K);return e}function Ht(e,t,o,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&
(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(r){M.__e(r,o)}}function Ut(e,t,o){var s,r,i,a;if(M.unmount&&
M.unmount(e),!(s=e.ref)||s.current&&s.current!=e.__e||Ht(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(c){
M.__e(c,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&Ut(s[a],t,typeof e.type!="function"||o&&!e.props.__P);
o||((s=e.__c)&&(s=s.__z)&&(r=ft(s,i=[]))&&(s==e.__e&&i.some(Ae),Ae(r),Ae(s)),Ae(e.__e)),e.__e=e.__c=e.__=null}function Vs(e,t,o){
return this.constructor(e,o)}function Go(e,t){var o,s,r,i;M.__&&M.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(o=e&&32&
e.__u)?null:t.__k,t.__k=mt(p,{children:[e]}),r=[],i=[],Ft(t,t.__k,s||_t,_t,t.namespaceURI,s?null:t.firstChild?Bo.call(t.
childNodes):null,r,s?s.__e:t.firstChild,o,i),Uo(r,t.__k,i),t.__k.props.children=null}function Wo(e){function t(o){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,Dt(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),o.children}
return t.__c="__cC"+Io++,t.__=e,t.Provider=(t.Consumer=function(o,s){return o.children(s)}).contextType=t,t}M={__e:function(e,t,o,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(c){e=c}}throw ht=0,e}},Mo=0,Fs=function(e){return e!=null&&e.constructor===We},
pt.prototype.setState=function(e,t){var o=this.__s;o&&o!=this.state||(o=this.__s=Ne({},this.state)),typeof e=="function"&&
(e=e(Ne({},o),this.props)),e&&(Ne(o,e),this.__v&&(t&&this.__k.push(t),Dt(this)))},pt.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),Dt(this))},pt.prototype.render=p,fe=[],ht=0,Oo=function(e,t){return e.__v.__b-t.__v.
__b},ut=Symbol(),Lo=/(PointerCapture)$|Capture$/i,jt=0,Bt={},Io=0;var Qo,X,zo,Gt=Object.is,bt=0,en=[],yt=[],J=M,Vo=J.__r,Ko=J.diffed,Jo=J.__c,Yo=J.unmount;function Ve(e){var t=Qo++;J.__h&&
J.__h(X,t,bt||e),bt=0;var o=X.__H||(X.__H={__:[],__h:[]});return o.__[t]||(o.__[t]={})}function A(e){return bt=1,Ks(nn,e)}
function Ks(e,t,o){var s,r=Ve(2);return r.t=e,r.__c||(r.__=[o?o(t):nn(void 0,t),function(i){var a=(r.__N||r.__)[0],c=r.t(
a,i);Gt(a,c)||(r.__N=[c,r.__[1]],r.__c.setState({}))}],r.__c=X,X.__f||(X.__f=!0,X.shouldComponentUpdate=(s=X.shouldComponentUpdate,
function(i,a,c){var d=this.__H;if(!d)return!0;var m=!1,l=this.props!=i;if(d.__.some(function(f){f.__N&&(m=!0,Gt(f.__[0],
f.__N[0])||(l=!0))}),s){var h=s.call(this,i,a,c);return m?h||l:h}return!m||l}))),r.__}function re(e,t){var o=Ve(3);!J.__s&&
zt(o.__H,t)&&(o.__P=!0,o.__=e,o.u=t,X.__H.__h.push(o))}function tn(e,t){var o=Ve(4);!J.__s&&zt(o.__H,t)&&(o.__P=!1,o.__=
e,o.u=t,X.__h.push(o))}function he(e){return bt=5,Js(function(){return{current:e}},[])}function Js(e,t){var o=Ve(7);return zt(o.__H,t)&&(o.__=e(),o.__H=t),o.__}function ue(e){var t=X.context[e.__c],o=Ve(9);return o.c=e,t?(o.__==null&&(o.__=!0,t.sub(X)),t.props.value):e.__}function on(e){for(var t,o=[],s=function(){try{ze(t)}catch(r){e?J.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
o.push(t))}};t=yt.shift();)s();yt=o}function Ys(){var e;do for(on(1);e=en.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
ze),t.__h.some(Wt),t.__h=[]}catch(o){t.__h=[],J.__e(o,e.__v)}}while(yt.length)}J.__k=on,J.__r=function(e){Vo&&Vo(e);var t=e.
__c,o=t.__H;o&&(X==t?t.__h=[]:(o.__h.some(ze),o.__h.some(Wt)),o.__h=[],o.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),X=t,Qo=0},J.diffed=function(e){Ko&&Ko(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Zo(en.push(t)),t.__H.__.some(
function(o){o.u&&(o.__H=o.u)})),X=null},J.__c=function(e,t){t.some(function(o){try{o.__h.some(ze),o.__h=o.__h.filter(function(s){
return!s.__||Wt(s)})}catch(s){o.__h=[function(){throw s}]}}),Jo&&Jo(e,t)},J.unmount=function(e){Yo&&Yo(e);var t,o,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(o===void 0){for(o=e.__;o&&(!o.__c||!o.__c.__P);)o=o.__;o=o&&
o.__c}r.__P=o,Zo(yt.push(r))}else ze(r)}catch(i){t=i}}),s.__H=void 0,t&&J.__e(t,s.__v))};var Xo=typeof requestAnimationFrame==
"function";function Xs(e){var t=function(){clearTimeout(o),Xo&&cancelAnimationFrame(s),setTimeout(e)},o=setTimeout(t,35),
s=Xo&&requestAnimationFrame(t)}function Zo(e){e!=1&&zo==J.requestAnimationFrame||((zo=J.requestAnimationFrame)||Xs)(Ys)}
function ze(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function Wt(e){e.__c=e.__()}function zt(e,t){return!e||
e.length!=t.length||t.some(function(o,s){return!Gt(o,e[s])})}function nn(e,t){return typeof t=="function"?t(e):t}var C=await(await fetch("settings.json")).json();C.nodes=C.nodes.map(e=>new URL("..",location.href).pathname.slice(0,-1)+
e);var Ce=e=>C.node_addresses?.[C.nodes.indexOf(e)]??location.host,Le={on:!1},Zs=/\/(Read|Get|GetTimeline|List(Timelines|Cursors|Recipients|Participants|Policies|Access))$/,
me={get:()=>sessionStorage.getItem("token")??"",set:e=>sessionStorage.setItem("token",e)},D=class extends Error{constructor(o,s,r=""){
super(o);this.status=s;this.reason=r}status;reason;get transient(){return this.status===0||this.status===429||this.status>=
500&&this.status!==501}},Oe=class extends D{constructor(){super("tidemark console does not answer",0)}};function Qs(e=[]){
let t=atob(e.find(({type:o})=>o==="google.rpc.ErrorInfo")?.value??"");return t[0]===`
`?t.slice(2,2+t.charCodeAt(1)):""}var er=15e3;async function _e(e,t,o){let s=new Headers(t&&{"Content-Type":"application\
/json"});s.set("Tidemark-Accept","withheld"),me.get()&&s.set("Authorization","Bearer "+me.get());let r,i;try{r=await fetch(
e,{method:t?"POST":"GET",body:JSON.stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([o,AbortSignal.timeout(
er)])}),i=await r.text()}catch(d){throw d instanceof TypeError&&C.node_addresses&&e.startsWith("/")?new Oe:new D("the se\
rver does not answer",0)}if(r.ok)return i;r.status===401&&e.startsWith("/")&&dispatchEvent(new Event("refused"));let a=r.
headers.get("Content-Type")??"",c="";if(a.includes("json")){let{message:d,detail:m,details:l}=JSON.parse(i);c=Qs(l),i=d??
m??i}else(a.includes("html")||!i.trim())&&(i=`a proxy answers ${e} with the HTTP status ${r.status}`);throw new D(i.trim(),
r.status,c)}var Vt=0,sn=[];function rn(e,t){Vt=C.nodes.indexOf(e),sn=t}function tr(e){let t=C.nodes.map((o,s)=>(e+1+s)%C.
nodes.length);return t.find(o=>!sn.includes(C.nodes[o]))??t[0]}async function Kt(e,t,o){let s=Vt;try{return JSON.parse(await _e(
C.nodes[s]+e,t,o))}catch(r){throw r instanceof D&&r.transient&&!o.aborted&&(Vt=tr(s),dispatchEvent(new Event("failed"))),
r}}async function _(e,t,o,s){let r="/tidemark.v1."+e;return Le.on&&Zs.test(e)&&(t={...t,consistency:{local:{}}}),s===void 0?
Kt(r,t,o):JSON.parse(await _e(s+r,t,o))}var Ie=(...e)=>t=>{if(!(t instanceof D&&e.includes(t.status)))throw t};function U(e,t={}){let o=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${o.size?"?"+o:""}`}var j=(e,t)=>{
location.hash=U(e,t)};function an(){let[e,t]=A(location.hash);re(()=>{let r=()=>t(location.hash);return r(),addEventListener(
"hashchange",r),()=>removeEventListener("hashchange",r)},[]);let[,o,s]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:o||"\
overview",params:Object.fromEntries(new URLSearchParams(s))}}var or=Symbol.for("pv"),nr=0;function n(e,t,o,s,r,i){t||(t={});var a,c,d=t;if("ref"in d&&typeof e!="function")for(c in d={},t)c=="ref"?a=t[c]:d[c]=t[c];
var m={type:e,props:d,key:o,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:or,__v:--nr,__i:-1,__u:0};return(r||
i)&&(m.__source=r,m.__self=i),M.vnode&&M.vnode(m),m}var q=50,w=e=>n("span",{class:`badge ${e.tone??""}`,children:e.children}),k=e=>n("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children}),S=({of:e})=>e?n("time",{dateTime:e,title:e,children:[e.slice(0,19).replace(
"T"," ")," UTC"]}):n(p,{children:"\u2013"}),z=({id:e})=>n("a",{href:U("timeline",{id:e}),children:e}),ne=e=>n("a",{href:U(
"message",{timeline:e.timeline,seq:e.seq}),children:e.children??`#${e.seq}`}),b=e=>n("section",{"aria-label":e.title,children:[
n("div",{class:"row heading",children:[n("h2",{children:e.title}),n("div",{class:"row",children:e.tools})]}),e.children]}),
Z=e=>n("button",{type:"button","aria-pressed":e.on,onClick:()=>e.set(!e.on),children:e.children}),Q=({of:e})=>n("dl",{children:Object.
entries(e).map(([t,o])=>o?n(p,{children:[n("dt",{children:t}),n("dd",{children:o})]},t):null)}),sr=new Map([["ARCHIVE_UN\
AVAILABLE","Only archived messages are out of reach."],["ARCHIVE_DAMAGED","These messages were not trimmed, and the node\
s' own data is intact."]]);function T({of:{data:e,error:t},children:o}){let s=t instanceof D?t:void 0,r=sr.get(s?.reason??
"");return n(p,{children:[t&&n(k,{tone:s?.status===403?"warn":"bad",children:[t.message,s?.transient&&". Trying again",e!==
void 0&&". What follows is the last answer",".",r&&n(p,{children:[" ",r," ",n("a",{href:U("archive"),children:"See the a\
rchive"})]})]}),e!==void 0?o(e):!t&&n("p",{class:"soft","aria-busy":"true",children:"Loading\u2026"})]})}function x({name:e,
rows:t,columns:o,empty:s="None.",id:r}){if(!t.length)return n("p",{class:"soft",children:s});let i=Object.entries(o);return n(
"div",{class:"scroll",role:"group","aria-label":e,tabIndex:0,children:n("table",{"aria-label":e,children:[n("thead",{children:n(
"tr",{children:i.map(([a])=>n("th",{scope:"col",children:a}))})}),n("tbody",{children:t.map((a,c)=>n("tr",{children:i.map(
([d,m])=>n("td",{"data-label":d,children:n("div",{children:m(a)})}))},r?.(a)??c))})]})})}function G(...e){let t=JSON.stringify(
e),[o,s]=A({key:t,tokens:[]}),r=o.key===t?o.tokens:[],i=a=>(a||r.length>0)&&n("div",{class:"row",children:[n("button",{disabled:!r.
length,onClick:()=>s({key:t,tokens:r.slice(0,-1)}),children:"Previous"}),n("button",{disabled:!a,onClick:()=>s({key:t,tokens:[
...r,a]}),children:"Next"}),n("span",{class:"soft",role:"status",children:["Page ",r.length+1]})]});return{token:r.at(-1)??
"",buttons:i}}var Jt=e=>Object.fromEntries(new FormData(e)),Yt=({fields:e,values:t={},readOnly:o})=>n(p,{children:Object.
entries(e).map(([s,{label:r,hint:i,options:a,...c}])=>n("label",{children:[r,a?n("select",{name:s,disabled:o,children:a.
map(d=>n("option",{selected:d===t[s],children:d}))}):n("input",{name:s,defaultValue:t[s],placeholder:i,required:c.required,
readOnly:o,type:c.type,autocomplete:"off",autocapitalize:"off",spellcheck:!1})]},s+t[s]))}),V=e=>n("form",{class:"row",onSubmit:t=>(t.
preventDefault(),e.send(Jt(t.currentTarget))),children:[n(Yt,{fields:e.fields,values:e.values}),n("button",{class:"prima\
ry",children:e.button})]});var ae=Wo(null),te=e=>ue(ae).caller.verbs.includes(e);function O({verb:e,label:t,...o}){let{caller:s,ask:r}=ue(ae);if(e&&
!s.verbs.includes(e))return null;let i=t&&`${t}: ${o.title}`,a=o.final?"final":void 0;return n("button",{class:a,"aria-l\
abel":i,onClick:()=>r(o),children:t??o.title})}function rr(e){return e instanceof D&&e.transient&&e.reason!=="ARCHIVE_UN\
AVAILABLE"?`The outcome is unknown: ${e.message}. Look before you repeat it.`:`Failed: ${e.message}.`}function cn({action:e,
closed:t}){let o=he(null),[s]=A(()=>new AbortController),[r,i]=A(e.values??{}),[a,c]=A(),[d,m]=[a?.tone==="",a?.tone==="\
good"];tn(()=>o.current.showModal(),[]),re(()=>()=>s.abort(),[]);async function l(h){if(h.preventDefault(),d||m)return;let f=u=>c(
{tone:"",text:`${u} Closing this does not undo what was sent.`});f("Waiting for the cluster.");try{c({tone:"good",text:await e.
run(s.signal,r,f)})}catch(u){c({tone:"bad",text:rr(u)})}dispatchEvent(new Event("acted"))}return n("dialog",{ref:o,"aria\
-labelledby":"action","aria-describedby":"effect",onClose:t,children:n("form",{onSubmit:l,onInput:h=>i(Jt(h.currentTarget)),
children:[n("h2",{id:"action",children:e.title}),n("p",{id:"effect",children:e.effect}),n(Yt,{fields:e.fields??{},values:e.
values,readOnly:d||m}),n("h3",{children:"On the command line"}),n("pre",{children:e.command(r)}),n("div",{"aria-live":"p\
olite",children:a&&n(k,{tone:a.tone,children:a.text})}),n("div",{class:"row",children:[n("button",{type:"button",onClick:()=>o.
current.close(),children:a?"Close":"Cancel"}),e.run&&n("button",{class:e.final?"primary final":"primary","aria-disabled":d||
m,children:"Confirm"})]})]})})}var F=3e3;async function Ke(e,t){for(e&&await new Promise(o=>setTimeout(o,e));document.hidden;)await new Promise(o=>document.
addEventListener("visibilitychange",o,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function v(e,t=[],o=0){let s=JSON.
stringify(t),[r,i]=A({}),[a,c]=A(0);return re(()=>{let d=new AbortController,{signal:m}=d;addEventListener("acted",()=>c(
a+1),{signal:m});let l=r.key===s?r.data:void 0;return(async()=>{for(let h=0;;){await Ke(h,m);let f;if(await e(m,l).then(
u=>l=u,u=>f=u),m.aborted||(i({key:s,data:l,error:f}),h=f?f instanceof D&&f.transient?F:0:o,!h))return}})(),()=>d.abort()},
[s,o,a]),r.key===s?r:{}}var Je=class extends Error{constructor(o,s,r){super(s,r);this.reason=o}reason;name="DeviceError"};var ln={};function Xt(e,t,o){if(e)return e;let s=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new Je("UNSUPPORTED",`${s}There is no ${t} here: ${o}`)}function ir(e,t,o){if(e?.byteLength===t)return new Uint8Array(
e);throw new Je("INVALID_ARGUMENT",`${o} of setCryptography must return ${t} bytes`)}async function Zt(e){if(ln.sha256)return ir(await ln.sha256(e),32,"sha256");let t=globalThis.process?.getBuiltinModule?.(
"node:crypto");if(t?.hash)return t.hash("sha256",e,"buffer");let o=Xt(globalThis.crypto?.subtle,"crypto.subtle","pass sh\
a256 to setCryptography");return new Uint8Array(await o.digest("SHA-256",e))}var ar;var ge=e=>(ar??=new(Xt(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(e);function be(e){let t="";for(let o of typeof e==
"string"?ge(e):e)t+=String.fromCharCode(o);return btoa(t)}function vt(e=""){let t=atob(e),o=new Uint8Array(t.length);for(let s=0;s<
o.length;s++)o[s]=t.charCodeAt(s);return o}function dn(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function $e(e){let[t="",o=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(o.padEnd(
9,"0").slice(0,9))}function wt(e,t){for(let o=0,s=Math.min(e.length,t.length);o<s;o++)if(e.charCodeAt(o)!==t.charCodeAt(o))return e.codePointAt(
o)-t.codePointAt(o);return e.length-t.length}var mn=e=>be(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),qe=()=>mn(crypto.getRandomValues(new Uint8Array(
32))),Qt=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",ge(e))),pn={client_id:C.oidc_client_id,redirect_uri:location.
origin+location.pathname,...C.oidc_resource&&{resource:C.oidc_resource}};async function fn(e,t){let{origin:o}=new URL(e);
if(![location.href,C.oidc_issuer,...C.oidc_origins??[],...C.search_urls??[]].some(i=>new URL(i).origin===o))throw new Error(
`the provider has an endpoint at ${o}; add that to --oidc-origins`);let r=await fetch(e,t).catch(()=>{throw new Error(`${o}\
 does not answer, or does not allow requests from ${location.origin}`)});return r.json().catch(()=>{throw new Error(`${e}\
 answers with the HTTP status ${r.status}, and no JSON`)})}async function hn(){let e=await fn(C.oidc_issuer.replace(/\/$/,
"")+"/.well-known/openid-configuration");if(e.issuer!==C.oidc_issuer)throw new Error(`the provider names another issuer \
than --oidc-issuer: ${e.issuer??"none"}`);if(!e.authorization_endpoint||!e.token_endpoint)throw new Error("the provider \
has no page for signing in; paste one of its tokens");return e}async function _n(){let e={state:qe(),verifier:qe(),hash:location.
hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await hn()).authorization_endpoint),o={...pn,response_type:"\
code",scope:C.oidc_scopes?.join(" ")??"openid",state:e.state,code_challenge:mn(await Qt(e.verifier)),code_challenge_method:"\
S256",...C.oidc_audience&&{audience:C.oidc_audience}};for(let[s,r]of Object.entries(o))t.searchParams.set(s,r);location.
assign(t)}var un=e=>new Error(`the provider says ${[e.error,e.error_description].filter(Boolean).join(": ")||"nothing"}`);
async function gn(){let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.
getItem("attempt")??"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??
"")),e.get("state")!==t.state)throw new Error("this tab has not begun that sign-in");let o=e.get("code");if(!o)throw un(
Object.fromEntries(e));let s=new URLSearchParams({...pn,grant_type:"authorization_code",code:o});s.set("code_verifier",t.
verifier);let r=await fn((await hn()).token_endpoint,{method:"POST",body:s}),i=C.oidc_token==="id"?r.id_token:r.access_token;
if(!i)throw un(r);if(i.split(".").length!==3&&!i.startsWith("tmk_"))throw new Error("the provider gives no JSON Web Toke\
n; set --oidc-audience or --oidc-resource, or --oidc-token id");me.set(i)}function bn(e,t){let o=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,c,d])=>[c,d]);o.has(s)||o.set(s,[]),o.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return o}var Ye=e=>e.reduce((t,o)=>t+o,0),ye=(e,t)=>e?.get(t)?.map(o=>o.
value)??[],Xe=(e,t)=>e?.has(t)?Ye(ye(e,t)):NaN,Pe=({from:e,to:t},o)=>Math.max(0,Ye(ye(t,o))-Ye(ye(e,o)));function Ze(e,t){
let o=new Map;for(let{from:s,to:r}of e)for(let[i,a]of[[r,1],[s,-1]])for(let{labels:c,value:d}of i.get(t+"_bucket")??[]){
let m=c.le==="+Inf"?1/0:Number(c.le);o.set(m,(o.get(m)??0)+a*d)}return kt(.99,[...o].sort(([s],[r])=>s-r))}function kt(e,t){
let o=e*(t.at(-1)?.[1]??0),[s,r]=[0,0];for(let[i,a]of o>0?t:[]){if(a>=o)return i===1/0?s:s+(i-s)*(o-r)/(a-r);[s,r]=[i,a]}
return NaN}var ve=e=>e.role==="MEMBER_ROLE_VOTER",Qe=(e,t)=>Date.parse(t.cluster_time??"")>Date.parse(e.due_at??""),et=5*6e4,eo=5e3,
yn=e=>"name of "+Ce(e);function cr(e){let t=e.filter(i=>!i.name),s=(W(e)?.members??[]).filter(i=>!e.some(a=>a.name===i.node_id)),
r=t.length===1&&s.length===1&&!s[0].reachable?s[0].node_id:void 0;for(let i of t)i.name=r??Ce(i.path)}var St=({name:e,path:t})=>e===
Ce(t)?e:`${e} (${Ce(t)})`,to=({status:e,error:t})=>!e&&!(t instanceof D&&t.reason),Be=e=>e.every(to)?"No node answers":"\
No node gives its status";async function lr(e,t,o){let s={path:e,name:sessionStorage.getItem(yn(e))??""};try{s.status=await _(
"ClusterService/Status",{},t,e),s.name=s.status.node_id,sessionStorage.setItem(yn(e),s.name),s.metrics=o&&bn(await _e(e+
"/metrics",void 0,t),o)}catch(r){s.error=r}return s}async function ce(e,t){let o=AbortSignal.any([e,AbortSignal.timeout(
eo)]),s=await Promise.all(C.nodes.map(a=>lr(a,o,t)));if(s.every(a=>a.error instanceof Oe))throw new Oe;cr(s);let r=W(s),
i=s.filter(a=>!a.status).map(a=>a.path);return r&&rn(s.find(a=>a.status===r).path,i),s}function W(e){let t=o=>2*Number(o.
term)+ +(o.role==="leader");return e.flatMap(o=>o.status??[]).sort((o,s)=>t(s)-t(o))[0]}function Tt(e,t){let o=e.at(-1),
s=c=>c.nodes[t].status?.started_at,r=e.find(c=>c.nodes[t].metrics&&s(c)===s(o)),[i,a]=[r?.nodes[t].metrics,o.nodes[t].metrics];
return i&&a&&r!==o?[{from:i,to:a,seconds:(o.millis-r.millis)/1e3}]:[]}var ee=({alert:e})=>n("a",{href:U("runbook",{alert:e}),"aria-label":`What to do about ${e}`,children:"What to do"}),tt=({
of:e})=>n(p,{children:e.split(/(\[[^\]]+\]\([^)]+\)|`[^`]+`|\*\*[^*]+\*\*)/).map((t,o)=>{if(o%2===0)return t;if(t[0]==="\
`")return n("code",{children:t.slice(1,-1)});if(t[0]==="*")return n("strong",{children:t.slice(2,-2)});let[s,r]=t.slice(
1,-1).split("](");if(r[0]==="#")return n("a",{href:U("runbook",{alert:r.slice(1)}),children:n(tt,{of:s})});let i=r.includes(
"://")?r:("docs/"+r).replace("docs/../","");return i.includes(s)?n("code",{children:i}):n(p,{children:[n(tt,{of:s})," ",
n("span",{class:"soft",children:["(",i,")"]})]})})});function dr({of:e,name:t}){let[o,,...s]=e.split(`
`).map(i=>i.split("|").slice(1,-1).map(a=>a.trim())),r=o.map((i,a)=>[i,c=>n(tt,{of:c[a]})]);return n(x,{name:t,rows:s,columns:Object.
fromEntries(r)})}var vn=({of:e,name:t})=>n(p,{children:e.trim().split(/\n{2,}/).map(o=>{if(o[0]==="|")return n(dr,{of:o,
name:t});if(/^(```| {4})/.test(o))return n("pre",{children:o.replace(/^```.*\n?/gm,"")});let[s,...r]=o.split(/^\d+\. /m);
return n(p,{children:[s&&n("p",{children:n(tt,{of:s})}),r.length>0&&n("ol",{class:"steps",children:r.map(i=>n("li",{children:n(
tt,{of:i})}))})]})})}),wn=e=>e.toLowerCase().replaceAll(",","").replaceAll(" ","-");function kn({params:{alert:e=""}}){return n(
T,{of:v(t=>_e("runbooks.md",void 0,t)),children:t=>{let[o,...s]=t.replace(/^# .*/,"").split(/^## /m),r=s.map(a=>/(.*)\n([^]*)/.
exec(a)),i=r.filter(([,a])=>wn(a)===wn(e));return n(p,{children:[(i.length?i:r).map(([,a,c])=>n(b,{title:a,children:n(vn,
{of:c,name:a})})),n(b,{title:"For every alert",tools:n("a",{href:U("runbook"),children:"All runbooks"}),children:n(vn,{of:o,
name:"For every alert"})})]})}})}function ur({ended:e,readLocally:t}){let o=v(i=>ce(i),[],F).data,s=o&&W(o);if(re(()=>{s?.leader_id&&e()},[s]),!o||s?.leader_id)
return null;if(!s)return n(k,{tone:"bad",children:[Be(o),". ",n(ee,{alert:"TidemarkNodeDown"})]});let r=s.members.filter(
i=>!i.reachable).map(i=>i.node_id).join(", ");return n(k,{tone:"bad",children:["The cluster has no leader, so writes and\
 up-to-date reads fail."," ",r&&`${s.node_id} does not reach ${r}. `,n(ee,{alert:"TidemarkNoLeader"})," ",n("button",{onClick:t,
children:["Read what ",s.node_id," has"]})]})}function Sn({quiet:e}){let[t,o]=A(!1),[s,r]=A(Le.on);re(()=>{let a=()=>o(!0);
return addEventListener("failed",a),()=>removeEventListener("failed",a)},[]);function i(a){Le.on=a,r(a),dispatchEvent(new Event(
"acted"))}return e?null:s?n(k,{tone:"warn",children:["Reads are local: they show what one node has, and may lack acknowl\
edged writes."," ",n("button",{onClick:()=>i(!1),children:"Read up to date"})]}):t?n(ur,{ended:()=>o(!1),readLocally:()=>i(
!0)}):null}var mr=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),g=e=>BigInt(e).toLocaleString("en"),$=(e,t)=>`${g(e)} ${t}${Number(
e)===1?"":"s"}`,we=e=>Number.isFinite(e)?mr.format(e):"\u2013";function B(e){let[t,o]=[Number(e),0];for(;t>=1e3&&o<5;o++)
t/=1024;return Number.isFinite(t)?`${we(t)} ${["B","KiB","MiB","GiB","TiB","PiB"][o]}`:"\u2013"}function N(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${we(t/s[0])} ${s[1]}`:`${we(Math.round(t*1e5)/100)} ms`}var oo={s:1,m:60,h:3600,d:86400,
w:7*86400,y:365*86400},De=e=>e.replace(/\s/g,"").replace(/^[\d.]+$/,"$&h");function ot(e){let t=0;if(De(e).replace(/(\d*\.?\d+)([smhdwy])/g,
(s,r,i)=>(t+=Number(r)*oo[i],"")))throw new Error(`${e} is not a number of hours, or a duration such as 30d`);return`${Math.
round(t*1e3)/1e3}s`}function nt(e){if(!e)return"";let t=["d","h","m"].find(o=>parseFloat(e)%oo[o]===0);return t?parseFloat(
e)/oo[t]+t:e}var ke=e=>Array.from(atob(e),t=>t.charCodeAt(0).toString(16).padStart(2,"0")).join("");function R(...e){let t=o=>/^[\w@%+=:,./-]+$/.
test(o)?o:`'${o.replaceAll("'","'\\''")}'`;return["tidemark",...e.filter(o=>typeof o=="string").map(t)].join(" ")}var Tn=["reader","writer","moderator"],xn="PARTICIPANT_ROLE_",je=e=>e.slice(xn.length).toLowerCase(),An=e=>xn+e.toUpperCase(),
Nn=(e,t)=>e!=="PARTICIPANT_ROLE_READER"||["read","tail","ack"].includes(t),Rn=(e,t)=>!e.verbs.includes(t)&&!!e.participant_verbs?.
includes(t);function Fe(e,t){return t==="moderate"&&e.verbs.includes("revise")&&e.verbs.includes("append-as")?!0:Rn(e,t)?
!!e.participant&&Nn(e.participant.role,t):e.verbs.includes(t)}function Cn(e,t,o,s){if(!Rn(e,o))return"";if(!e.participant)
return`Only participants have ${o}, and ${t} is no participant of ${s}.`;let{role:r,first_seq_id:i}=e.participant,a=Nn(r,
o)?`sees it from #${g(i)} on`:`that role lacks ${o}`;return`${t} is a ${je(r)} in ${s}, and ${a}.`}var He="Participants \
need feature level 13, and the node that answers runs an older version",st=e=>e instanceof D&&(e.status===501||/unknown field "(with_)?participants"/.
test(e.message));function xt(e){throw st(e)?new Error(He):e}var no={Subject:e=>e.subject,Effect:e=>n(w,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>n(p,{children:[e.exact?`exactly ${e.scope}`:e.scope||"everywhere"," ",e.participants&&n(w,{children:"for \
participants"}),e.as_user&&n(w,{children:"as the named user"})]})};function pr(e,t,o,s){if(e.participants&&(!s||s.startsWith(
"_")))return!1;let r=e.scope.split("{sub}").join(t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.
startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==s&&!i)return!1;let a=s==="_audit/admin"||s==="_audit/removals";return e.verbs.
includes(o)&&(e.deny||!a)||o==="inspect"&&e.deny&&e.verbs.includes("read")||o==="moderate"&&(e.verbs.includes("revise")||
e.verbs.includes("append-as"))?!0:e.verbs.includes("admin")||a&&e.verbs.includes("audit")}async function fr(e,t){let o=async(i,a)=>(await _(
"AccessService/ListAccess",{kind:i,owner:a,page_size:1e3},t)).records,s=(await o("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(
i=>"role:"+i.role_assignment.role);return(await Promise.all([e,"role:everyone",...s].map(i=>o("ACCESS_KIND_GRANTS",i)))).
flat().map(i=>i.grant)}function hr({principal:e,verb:t="read",timeline:o=""}){let[s,{caller:r}]=[te("admin"),ue(ae)],i=e??
r.principal,a=v(async c=>{let d=await _("AccessService/Can",{principal:e,timeline:o},c);return{can:Fe(d,t),participation:Cn(
d,i,t,o),grants:s&&!i.startsWith("_")?await fr(i,c):void 0}},[e,t,o]);return n(T,{of:a,children:({can:c,participation:d,
grants:m})=>n(p,{children:[n(k,{tone:c?"good":"warn",children:[c?"Yes":"No",": ",i," ",c?"has":"lacks"," ",t," on ",o||"\
the cluster",". ",d]}),m?n(x,{name:"Reasons",rows:m.filter(l=>pr(l,i,t,o)),columns:no,empty:"No grant applies."}):n("p",
{class:"soft",children:"Only an admin sees the grants behind this."}),n("p",{class:"soft",children:"Everything is denied\
 unless a grant allows it. A grant that denies wins, even over admin."}),n("pre",{children:R("can",t,o||!1,e&&`--princip\
al=${e}`)})]})})}var $n=({params:e})=>n(b,{title:"Who may do what, and why",children:[n(V,{fields:{principal:{label:"Can\
 principal",hint:"you"},verb:{label:"do verb",hint:"read",required:!0},timeline:{label:"on timeline",hint:"the whole clu\
ster"}},values:e,button:"Ask",send:t=>j("access",t)}),e.verb&&n(hr,{...e})]});async function Nt(e,t){let{unconfirmed_members:o}=await _("AccessService/ChangeAccess",e,t).catch(xt);return o.length?`I\
t is in force, but not yet on ${o.join(", ")}.`:"It is in force on all members."}function At(e){let{token:t,buttons:o}=G(),
s=v(r=>_("AccessService/ListAccess",{kind:e.kind,page_size:q,page_token:t},r),[t]);return n(b,{title:e.title,tools:e.tools,
children:[n(T,{of:s,children:({records:r})=>n(x,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),o(s.data?.
next_page_token)]})}var Pn=e=>(e.verbs??"").split(/[\s,]+/).filter(Boolean),On="only for participants",Ln="as the named \
user",En=e=>e.holds===On||void 0,Mn=e=>e.holds===Ln||void 0,_r=n(O,{title:"Grant verbs",effect:"The subject is a princip\
al, or role:NAME. For the whole cluster use the command line.",fields:{subject:{label:"Subject",required:!0},verbs:{label:"\
Verbs",hint:"read,tail",required:!0},scope:{label:"Scope",hint:"conv/",required:!0},holds:{label:"Holds",options:["in th\
e whole scope",On,Ln]}},command:e=>R("grant",e.subject||"SUBJECT",Pn(e).join()||"VERBS",e.scope||"SCOPE",En(e)&&"--parti\
cipants",Mn(e)&&"--as-user"),run:(e,t)=>Nt({grant:{subject:t.subject,verbs:Pn(t),scope:t.scope,participants:En(t),as_user:Mn(
t)}},e)}),gr=e=>n(O,{label:"Revoke",title:`Revoke ${e.verbs.join(", ")} of ${e.subject}`,effect:e.deny?"What other grant\
s allow is then allowed again.":"Streams that depend on it end.",command:()=>R("revoke",e.subject,e.verbs.join(),e.scope||
"--everywhere",e.exact&&"--exact",e.deny&&"--deny",e.participants&&"--participants",e.as_user&&"--as-user"),run:t=>Nt({revoke:e},
t)}),br=n(O,{title:"Create a key",effect:"This page makes the key, and shows it once. The cluster gets only its hash.",fields:{
name:{label:"Name",required:!0},principal:{label:"Principal",required:!0},hours:{label:"Lifetime in hours",hint:"2160, o\
r 90d",required:!0}},command:e=>R("key","create",e.name||"NAME",`--principal=${e.principal||"PRINCIPAL"}`,`--lifetime=${De(
e.hours||"DURATION")}`),run:async(e,{name:t,principal:o,hours:s})=>{if(!isSecureContext)throw new Error("the browser com\
putes hashes only with https, or on localhost");let[r,i]=["tmk_"+qe(),ot(s)],a={name:t,principal:o,lifetime:i,hash:be(await Qt(
r))};return`${await Nt({create_key:a},e)} The key is ${r}`}}),yr=({params:e})=>n(p,{children:[n($n,{params:e}),te("admin")?
n(p,{children:[n(At,{title:"Grants",kind:"ACCESS_KIND_GRANTS",field:"grant",tools:_r,columns:{...no,Actions:gr}}),n(At,{
title:"Keys",kind:"ACCESS_KIND_KEYS",field:"key",tools:br,columns:{Name:t=>t.name,Principal:t=>t.principal,Issued:t=>n(S,
{of:t.issued_at}),Expires:t=>t.expires_at?n(S,{of:t.expires_at}):"never",Actions:({name:t})=>n(O,{label:"Revoke",title:`\
Revoke the key ${t}`,effect:"It stops working, and its streams end.",command:()=>R("key","revoke",t),run:o=>Nt({revoke_key:t},
o)})}}),n("div",{class:"columns",children:[n(At,{title:"Roles",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignmen\
t",columns:{Principal:t=>t.principal,Role:t=>t.role}}),n(At,{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",
field:"revocation",columns:{Principal:t=>t.principal,"Issued up to":t=>n(S,{of:t.not_before})}})]})]}):n("p",{class:"sof\
t",children:"The lists of keys and grants need the verb admin."})]}),In=({params:e})=>ue(ae).caller.method!=="anonymous"?
n(yr,{params:e}):n(b,{title:"You have not signed in",children:[n("p",{children:["Keys and grants need a cluster with cer\
tificates, and a principal. See ",n("code",{children:"docs/operate/security.md"}),"."]}),n("div",{children:n("button",{onClick:()=>dispatchEvent(
new Event("refused")),children:"Sign in"})})]});async function vr(e){let t=AbortSignal.any([e,AbortSignal.timeout(eo)]),o=await Promise.allSettled(C.nodes.map(c=>_("Arc\
hiveService/GetArchiveStatus",{},t,c))),s=o.flatMap(c=>c.status==="fulfilled"?[c.value]:[]),r=o.flatMap(c=>c.status==="r\
ejected"?[c.reason]:[]),i=s.find(({node:c})=>c?.leader)??s[0];if(!i&&r[0].status===501)throw new D("the nodes are too ol\
d for an archive",501);if(!i)throw r[0];let a=o.flatMap((c,d)=>c.status==="fulfilled"?[]:[`The node at ${Ce(C.nodes[d])}\
 is missing here: ${c.reason.message}.`]);return{status:i,nodes:s.flatMap(({node:c})=>c??[]),errors:a}}var qn=e=>e.runs!==
"0"||e.garbage_objects!=="0"||e.policies>0;function Bn({garbage_since:e},t){return(Date.parse(t.cluster_time??"")-Date.parse(
e??""))/1e3>parseFloat(t.node?.grace??"")+3600}function wr({status:e,nodes:t}){let o=[];for(let{node_id:s,configured:r,failing_since:i,
failure:a,damaged_reads:c}of t)if(!r&&qn(e)?o.push([`${s} was started without --archive.`,"TidemarkArchiveFails"]):i&&o.
push([`The archive fails for ${s}${a&&": "+a}.`,"TidemarkArchiveFails"]),c!=="0"){let d=$(c,"read");o.push([`Since its s\
tart, ${s} has met a lost or damaged object in ${d}.`,"TidemarkArchiveDamaged"])}return e.owners.some(s=>Bn(s,e))&&o.push(
["Garbage is overdue. It may hold text that was removed.","TidemarkArchiveGarbageOverdue"]),o}function kr({status:e,nodes:t,
errors:o}){let s=wr({status:e,nodes:t,errors:o}),r=new Set(t.map(i=>i.location).filter(Boolean));return n(p,{children:[s.
map(([i,a])=>n(k,{tone:"bad",children:[i," ",n(ee,{alert:a})]})),r.size>1&&n(k,{tone:"warn",children:"The nodes have dif\
ferent locations. They must lead to one place."}),o.map(i=>n(k,{tone:"warn",children:i})),n(b,{title:"Contents",children:n(
Q,{of:{Location:r.size>0&&n("code",{children:[...r].join(", ")}),Entries:g(e.entries),Objects:`${g(e.runs)}, with ${B(e.
stored_bytes)}`,Garbage:$(e.garbage_objects,"object"),"Policies that archive":n("a",{href:U("policies"),children:e.policies||
"none"}),"Timelines that wait":e.node?.leader&&g(e.node.waiting_timelines)}})})]})}var Sr={Node:e=>n(p,{children:[e.node_id,
" ",e.leader&&n(w,{children:"leader"})]}),Archive:e=>e.configured?e.failing_since?n(p,{children:[n(w,{tone:"bad",children:"\
fails"})," since ",n(S,{of:e.failing_since})]}):n(w,{tone:"good",children:"no failure"}):n(w,{tone:"warn",children:"none"}),
Grace:e=>e.configured&&N(e.grace),Cache:e=>B(e.cache_bytes),"Runs archived":e=>g(e.archived_runs),"Runs thawed":e=>g(e.thawed_runs),
Requests:e=>`${g(e.requests)}, ${g(e.failed_requests)} failed`},Tr=({id:e})=>n(O,{final:!0,verb:"admin",label:"Adopt",title:`\
Adopt ${e}`,effect:`This says that the cluster is gone for good. This one then deletes those of its objects that it does\
 not
      need itself. Never do it on a copy beside the live cluster.`,command:()=>R("archive","adopt",e),run:t=>_("ArchiveS\
ervice/AdoptArchive",{owner:e},t).then(()=>"It is adopted.")}),xr=({status:e})=>n(b,{title:"Owners of objects",children:[
n("p",{class:"soft",children:"After a restore or a recovery, no object of the former cluster is deleted until it is adop\
ted."}),n(x,{name:"Owners",rows:e.owners,id:t=>t.id,empty:"No object was written yet.",columns:{Cluster:t=>n("code",{children:t.
id}),State:t=>t.own?"this cluster":t.adopted_at?n(p,{children:["adopted ",n(S,{of:t.adopted_at})]}):n(p,{children:[n(w,{
tone:"warn",children:"not adopted"})," ",n(Tr,{...t})]}),"Oldest garbage":t=>n(S,{of:t.garbage_since}),"Deletion due":t=>n(
p,{children:[n(S,{of:t.deletion_due_at})," ",Bn(t,e)&&n(w,{tone:"bad",children:"overdue"})]})}})]}),Ar=`tidemark archive\
 verify
tidemark archive thaw PREFIX
tidemark archive collect`,Dn=()=>n(T,{of:v(vr,[],F),children:e=>!qn(e.status)&&!e.nodes.some(t=>t.configured)?n(k,{children:[
"This cluster has no archive. To keep old messages in an object store, start all nodes with ",n("code",{children:"--arch\
ive"}),", and set a ",n("a",{href:U("policies"),children:"policy"})," that archives."]}):n(p,{children:[n(kr,{...e}),n(b,
{title:"Nodes",children:[n(x,{name:"Nodes",rows:e.nodes,id:t=>t.node_id,columns:Sr}),n("small",{class:"soft",children:"T\
he counts begin at each node's start."})]}),n(xr,{status:e.status}),n(b,{title:"Long jobs",children:[n("p",{children:"Th\
e command line reads all objects, brings messages back, and looks for orphans."}),n("pre",{children:Ar})]})]})});var jn=({of:e})=>e.setting_differences?.length?n(b,{title:"Settings that differ",tools:n(ee,{alert:"TidemarkSettingsDiff\
er"}),children:n(x,{name:"Settings that differ",rows:e.setting_differences,id:t=>t.flag,empty:"None.",columns:{Flag:t=>n(
"code",{children:t.flag}),"Nodes that agree":t=>t.groups.map(o=>`(${o.node_ids.join(", ")})`).join(" and "),"Unchanged f\
or":t=>N(t.unchanged_for)}})}):null,Fn=({of:e})=>e.deadlines?.length?n(b,{title:"Credentials to renew",tools:n(ee,{alert:"\
TidemarkCredentialExpires"}),children:n(x,{name:"Credentials to renew",rows:e.deadlines,empty:"None.",columns:{Kind:t=>t.
kind,Name:t=>n("strong",{children:t.name}),"Held by":t=>t.holder,Expires:t=>n(S,{of:t.expires_at}),Left:t=>{let o=(Date.
parse(t.expires_at??"")-Date.parse(e.cluster_time??""))/1e3;return o>0?N(Math.ceil(o)):n(w,{tone:"bad",children:"expired"})}}})}):
null,Rt=({of:e})=>e?.backup_schedules?.length?n(b,{title:"Schedules of backups",tools:n(ee,{alert:"TidemarkBackupOverdue"}),
children:n(x,{name:"Schedules of backups",rows:e.backup_schedules,id:t=>t.name,empty:"None.",columns:{Schedule:t=>n("str\
ong",{children:t.name}),State:t=>Qe(t,e)?n(w,{tone:"bad",children:"overdue"}):t.failed_at?n(w,{tone:"warn",children:"the\
 last run failed"}):n(w,{tone:"good",children:"on time"}),Every:t=>N(t.every),"Restore point":t=>t.restore_point?n(S,{of:t.
restore_point}):"none","Overdue after":t=>n(S,{of:t.due_at})}})}):null;var rt=class{#e;constructor(t){this.#e=Array.from(t,o=>o.charCodeAt(0))}raw(t){for(let o of t)this.#e.push(o);return this}fixed(t,o){
let s=atob(t??"");for(let r=0;r<o;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let o=BigInt(t);return this.u32(Number(BigInt.asUintN(32,o>>32n))).u32(Number(BigInt.asUintN(
32,o)))}text(t=""){let o=ge(t);return this.u32(o.length).raw(o)}async hash(t){return be((await Zt(new Uint8Array(this.#e))).
subarray(0,t))}},Hn=e=>new rt(`tidemark timeline 1
`).raw(ge(e)).hash(16);async function Nr(e){if(e.revision)return e.revision.original_content_hash??"";if(e.withheld)return e.withheld.content_hash??
"";let t=Object.entries(e.attributes??{}).sort(([s],[r])=>wt(s,r)),o=new rt(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)o.text(s).text(r);return e.client_time?o.raw([1]).u64($e(e.
client_time)):o.raw([0]),o.raw(await Zt(vt(e.payload))).hash(32)}async function Rr(e,t){let{source:o,revises:s}=t;if(!o&&
s?.compacted)return t.digest??"";let r=new rt(`tidemark ${o?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?$e(t.server_time):1n<<63n).text(t.message_id),o?r.text(o.timeline).
u64(o.seq_id).fixed(o.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await Nr(
t),32).raw([0]),r.hash(16)}async function Un(e,t){let o=await Rr(e,t).catch(()=>"");return!!o&&o===t.digest}var so=2e3,Cr="which was trimmed or deleted, or edited after this inbox had left";function Se(e){let{data:t}=v(s=>_("Acc\
essService/Can",{timeline:e.timeline},s),[e.timeline]),o=t?Fe(t,e.verb):Le.on;return e.on||o?n(Z,{on:e.on,set:e.set,children:"\
Show payloads"}):t?n("span",{class:"soft",children:["Payloads need the verb ",e.verb,"."]}):null}function it(e){try{return new TextDecoder(
"utf-8",{fatal:!0}).decode(vt(e))}catch{return}}function $r({of:e}){let[t,o]=[it(e),B(dn(e))],s=i=>i.length>so?`${i.slice(
0,so)}\u2026 (${o})`:i;if(t!==void 0)return n("div",{class:"payload",children:s(t)});let r=ke(e.slice(0,2*so));return n(
"details",{children:[n("summary",{children:["Binary, ",o]}),n("pre",{children:s(r.replace(/.{8}/g,"$& "))})]})}var Ct=e=>Object.
entries(e).map(([t,o])=>`${t}=${o}`).join(`
`);function Pr({of:e}){let{timeline:t,source:o,revision:s,revises:r,silent:i,withheld:a,expires_at:c,thread_seq_id:d}=e,
m=s?.expired?"expired":"redacted",l=r?.compacted?"compacted":r?.superseded?"superseded":r?.gone&&"trimmed";return n(p,{children:[
o&&n("div",{children:o.gone?`From ${o.timeline} #${o.seq_id}, ${Cr}`:n(p,{children:["From ",n(ne,{timeline:o.timeline,seq:o.
seq_id,children:[o.timeline," #",o.seq_id]})]})}),r&&!r.compacted&&n("div",{children:[r.expired?"Expiry of ":r.redacted?
"Redacts ":"Edits ",n(ne,{timeline:o?.timeline??t,seq:r.seq_id})]}),!r&&Number(d)>0&&n("div",{children:["In the thread o\
f ",n(ne,{timeline:o?.timeline??t,seq:d})]}),c&&!Gn(e)&&n("div",{children:["Expires ",n(S,{of:c})]}),i&&n(w,{children:"s\
ilent"}),a&&n(w,{tone:"warn",children:"expired"}),l&&n(w,{children:l}),s&&n(w,{tone:"warn",children:s.redacted?m:`revisi\
on ${s.revision}`})]})}var Gn=({source:e,revision:t,revises:o,withheld:s})=>s||e?.gone||t?.redacted||o?.redacted||o?.superseded||
o?.gone,Ee=({of:e,shown:t})=>n(p,{children:[n(Pr,{of:e}),t?n(p,{children:[n($r,{of:e.payload}),n("div",{class:"payload s\
oft",children:Ct(e.attributes)})]}):!Gn(e)&&n("div",{class:"soft",children:"masked"})]});var $t="_audit/admin",Pt=async(e,t,o)=>await _("TimelineService/Read",{timeline:$t,limit:t,...e?{before_seq_id:e}:{newest:!0}},
o).catch(Ie(404))??null,ro=n("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."});function io(e){let[t,o]=[it(e.payload)??"",`: ${e.attributes.outcome}`];return t.endsWith(o)?t.slice(0,-o.length):
t}var at={SeqId:e=>e.seq_id,Time:e=>n(S,{of:e.server_time}),Who:e=>n(p,{children:[e.sender,n("br",{}),n("small",{class:"\
soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>n(w,{tone:e===
"done"?"good":e==="begun"?"":"warn",children:e}),Detail:io};async function Wn(e,t){if(!isSecureContext)throw new Error("\
Not verified: the browser computes hashes only with https, or on localhost");for(let o of t.messages){if(o.revision||o.revises||
o.source||!await Un(e,o))throw new Error(`The digest chain is broken at #${o.seq_id}`);e=o.digest}return e}function Er(){
let[e,t]=A(""),o=v(async s=>{let r=(await _("TimelineService/GetTimeline",{timeline:$t},s)).timeline,i=r.first_seq_id===
"1"?await Hn($t):r.trimmed_digest;for(let a=Number(r.first_seq_id),c=Number(r.last_seq_id);a<=c;){let d=Math.min(1e3,c-a+
1),m=await _("TimelineService/Read",{timeline:$t,from_seq_id:String(a),limit:d},s);i=await Wn(i,m),a+=m.messages.length||
d,t(`Verified up to ${g(a-1)} of ${g(c)}.`),await Ke(a<=c?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return n(p,{children:[!o.data&&!o.error&&n("p",{class:"soft",children:e}),n(T,{of:o,children:s=>n(
k,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",n("c\
ode",{children:ke(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function zn(){
let[e,t]=A(0),{token:o,buttons:s}=G(),r=v(async a=>{let c=await Pt(o,q,a);return c?{...c,broken:await Wn(c.previous_digest,
c).then(()=>"",d=>d.message)}:null},[o]),i=r.data&&n("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return n(
b,{title:"Administrative acts",tools:i,children:[e>0&&n(Er,{},e),n(T,{of:r,children:a=>a?n(p,{children:[a.broken?n(k,{tone:"\
bad",children:[a.broken,"."]}):n(k,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),n(x,{name:"Acts",rows:a.messages.toReversed(),columns:at})]}):ro}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var Vn=500,Mr=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`,Et="rpc_backup_restore_point_timestamp_seconds";function le(e){let[,t,o,s,
r,i]=/^(.*?)(?:, up to index (\d+), (\d+) bytes, (?:complete as of (\S+)( if stored)?|may be stale))?$/s.exec(io(e));return{
kind:t,index:o,size:s,complete:r,ifStored:i,stale:!!o&&!r}}async function ao(e){let t;for(let[o,s]=["",0];s<Vn;s+=100){let r=await Pt(
o,100,e);for(let i of r?.messages.toReversed()??[]){if(i.type==="backup"&&i.attributes.outcome==="done"&&!le(i).stale&&!le(
i).ifStored){let{complete:a}=le(i);return a?{point:Date.parse(a)}:{noneSince:Date.parse(i.server_time)}}t=Date.parse(i.server_time)}
if(!r?.has_more)break;o=r.first_seq_id}return{noneSince:t}}function co(e,t={}){let o=e.flatMap(c=>ye(c.metrics,Et)),s=Math.
max(0,...e.map(({status:c})=>Date.parse(c?.restore_point??"")||0)),r=Math.max(t.point??0,s,...o.map(c=>1e3*c));if(r)return{
point:r,stored:s};let a=o.length>0&&o.length===W(e)?.members.length?Math.max(...e.map(({status:c})=>Date.parse(c?.started_at??
""))):NaN;return{noneSince:t.noneSince??(a||void 0)}}var lo=({point:e,noneSince:t},o)=>(Date.parse(W(o)?.cluster_time??"")-
(e??t??NaN))/1e3;function uo({of:e,nodes:t}){let o=r=>n(S,{of:new Date(r).toISOString()}),s=lo({point:e.stored},t);return e.
stored?n(p,{children:[o(e.stored),s>=0&&`, ${N(Math.round(s)||1)} ago`]}):e.point?n(p,{children:["not known; a backup of\
 ",o(e.point)," was sent, but not confirmed as stored"]}):n(p,{children:["not known",e.noneSince&&n(p,{children:["; no c\
omplete backup since ",o(e.noneSince)]})]})}function Or(){let e=te("audit"),t=v(async s=>e?ao(s):{}),o=v(s=>ce(s,RegExp(
Et)));return n(T,{of:o,children:s=>{let r=co(s,t.data);return n(p,{children:[n(k,{tone:r.stored?"":"warn",children:[n("s\
trong",{children:["Restore point: ",n(uo,{of:r,nodes:s}),"."]})," A restore brings back every write that was acknowledge\
d before that moment, if the files were kept. A backup that the audit trail lists as sent is not confirmed as stored unl\
ess it has moved the restore point."]}),n(Rt,{of:W(s)})]})}})}function Lr(e){let t=[],o=r=>[r.attributes.node,r.attributes.
from,r.sender,le(r).kind].join(),s=new Set;for(let r of e.filter(i=>i.type==="backup"||i.type==="restore").reverse()){if(r.
attributes.outcome!=="begun")s.add(o(r));else if(s.delete(o(r)))continue;t.push(r)}return t}var Ir={Time:at.Time,Who:at.
Who,Act:e=>n(p,{children:[e.type,n("br",{}),n("small",{class:"soft",children:le(e).kind})]}),Outcome:e=>e.type==="backup"&&
e.attributes.outcome==="done"?n(w,{tone:"",children:"sent"}):at.Outcome(e),Node:e=>e.attributes.node,"Log index":e=>le(e).
index&&g(le(e).index),Size:e=>le(e).size&&B(le(e).size),"Complete as of":e=>{let{complete:t,stale:o}=le(e);return o?n(w,
{tone:"warn",children:"may be stale"}):t&&n(S,{of:t})}};function Kn(){let{token:e,buttons:t}=G(),o=v(s=>Pt(e,Vn,s),[e]);
return n(p,{children:[n(Or,{}),n(b,{title:"Backups and restores",children:[n(T,{of:o,children:s=>s?n(p,{children:[n("p",
{class:"soft",children:["From #",s.first_seq_id," to #",s.last_seq_id," of the audit trail."]}),n(x,{name:"Backups",columns:Ir,
empty:"None in this part of the trail.",rows:Lr(s.messages)})]}):ro}),t(o.data?.has_more?o.data.first_seq_id:void 0)]}),
n(b,{title:"Take one",children:[n("p",{children:["A backup has every message, so only the command line takes one. See ",
n("code",{children:"tidemark backup --help"}),"."]}),n("pre",{children:Mr})]})]})}function qr(e){if(e instanceof D&&(e.status===501||e.reason==="UPGRADE_INCOMPLETE"))return null;throw e}var Br=({of:e})=>n(
Q,{of:{Unread:`${$(e.unread,"message")} in ${$(e.unread_dialogs,"dialog")}`,Badge:`${$(e.badge,"message")} in ${$(e.badge_dialogs,
"dialog")}, without the muted ones`}}),Dr=e=>n("div",{class:"row",children:[e.pinned&&n(w,{children:"pinned"}),e.muted&&
n("span",{children:[n(w,{children:"muted"}),e.muted_until&&n(p,{children:[" until ",n(S,{of:e.muted_until})]})]}),e.notification_level===
"NOTIFICATION_LEVEL_NAMED_MENTIONS"&&n(w,{children:"only mentions by name"}),e.notification_level==="NOTIFICATION_LEVEL_\
NOTHING"&&n(w,{children:"no notifications"}),e.threads&&e.threads.count!=="0"&&n(w,{children:$(e.threads.count,"unread t\
hread")}),e.marked_unread&&n(w,{children:"marked unread"}),e.hidden&&n(w,{children:"hidden"}),e.role==="PARTICIPANT_ROLE\
_UNSPECIFIED"&&n(w,{children:"no participant"})]});function Jn({user:e}){let[t,o]=A(!1),{token:s,buttons:r}=G(e,t),i={user:e,
with_hidden:t,page_size:q,page_token:s},a=v(c=>_("TimelineService/ListDialogs",i,c).catch(qr),[i]);return n(b,{title:`Di\
alogs of ${e}`,tools:n(Z,{on:t,set:o,children:"Hidden ones too"}),children:[n(T,{of:a,children:c=>c?n(p,{children:[c.totals&&
n(Br,{of:c.totals}),n(x,{name:"Dialogs",rows:c.dialogs,id:d=>d.timeline,empty:"None that you may see.",columns:{Timeline:d=>n(
z,{id:d.timeline}),Unread:d=>g(d.unread),"Read up to":d=>`${g(d.read_seq_id)} of ${g(d.last_seq_id)}`,Active:d=>n(S,{of:d.
active_at}),State:Dr}})]}):n(k,{children:"Dialogs need feature level 16, and the upgrade to it is not complete."})}),r(a.
data?.next_page_token),n("pre",{children:R("dialogs",t&&"--hidden",e.startsWith("-")&&"--",e)})]})}var po=({user:e})=>n("a",{href:U("conversations",{user:e}),children:e});function Yn(e){let{token:t,buttons:o}=G(e),s=v(async r=>{
try{let i={...e,page_size:q,page_token:t};return await _("TimelineService/ListParticipants",i,r).catch(Ie(404))??{participants:[],
next_page_token:""}}catch(i){if(st(i))return null;throw i}},[e,t]);return{page:s,buttons:o(s.data?.next_page_token)}}var Xn={
Role:e=>je(e.role),"Sees from":e=>`#${g(e.first_seq_id)}`,Joined:e=>n(S,{of:e.joined_at})};async function Zn(e,t){let{conversation:o}=await _(
"TimelineService/SetParticipants",e,t).catch(xt);return o?`It is done. ${e.timeline} has ${$(o.count,"participant")}.`:"\
It is done."}var mo="all messages";function Qn(e,t,o,s){return{fields:{...t,role:{label:"Role",options:Tn},sees:{label:"\
Sees",options:[o,mo]},...!s.user&&{earlier:{label:"Earlier messages are",options:["unread","read"]}}},values:s,command:({
user:r=s.user,role:i,sees:a,earlier:c})=>R("participants",e,`--add=${r||"USER"}`,`--role=${i}`,a===mo&&"--history=all",c===
"read"&&"--mark-read"),run(r,{user:i=s.user,role:a,sees:c,earlier:d}){let m=c===mo?"1":"0",l=d==="read"||void 0;return Zn(
{timeline:e,add:[{user:i,role:An(a),first_seq_id:m,mark_read:l}]},r)}}}var jr=({timeline:e})=>n(O,{title:"Add a particip\
ant",effect:"The user gets what the grants for participants allow. History that it is given stays until it is removed.",
...Qn(e,{user:{label:"User",required:!0}},"new messages",{role:"writer"})}),Fr=({timeline:e,user:t,role:o})=>n("div",{class:"\
row",children:[n(O,{label:"Change",title:`Change the participant ${t}`,effect:"A participant keeps the history that it h\
as. If the user has left meanwhile, this adds it again.",...Qn(e,{},"the same messages",{user:t,role:je(o)})}),n(O,{label:"\
Remove",title:`Remove the participant ${t}`,final:!0,effect:"Its subscriptions end, its read marks are deleted, and noth\
ing that is written afterwards reaches it.",command:()=>R("participants",e,`--remove=${t}`),run:s=>Zn({timeline:e,remove:[
t]},s)})]}),Hr=({of:e})=>n(Q,{of:{Count:`${$(e.count,"participant")}, in version ${e.version}`,"Fan-out":e.fan_out?"to t\
he inbox of each participant":"off: participants read the timeline itself",Delivers:e.fan_out&&(e.always_fan_out?"every \
append":"the appends that ask for fan-out"),"Read marks":e.private_read_marks?"private":"shown to all participants",Deletions:e.
private_deletions&&"private: nobody learns that another has cleared or hidden the conversation",Threads:e.collapsed_threads&&
"collapsed: replies count only for their followers",Direct:e.direct&&"at most two participants, who can block each other",
Reactions:e.quiet_reactions&&"quiet: only their sender and the author get them in the inbox","Allowed reactions":!!e.reaction_limits?.
keys.length&&e.reaction_limits.keys.join(" "),"Reactions of a user":!!e.reaction_limits?.per_user&&`at most ${e.reaction_limits.
per_user} on one message`,"Becomes a channel":e.fan_out&&!!e.channel_above&&`above ${$(e.channel_above,"participant")}`}});
function es({timeline:e}){let{page:t,buttons:o}=Yn({timeline:e}),s=v(i=>_("AccessService/Can",{timeline:e},i),[e]).data,
r=!!t.data&&!!s?.verbs.includes("recipients");return n(b,{title:"Participants",tools:r&&n(jr,{timeline:e}),children:[n(T,
{of:t,children:i=>i?n(p,{children:[i.conversation&&i.conversation.version!=="0"&&n(Hr,{of:i.conversation}),n(x,{name:"Pa\
rticipants",rows:i.participants,id:a=>a.user,empty:"Nobody.",columns:{User:a=>n(po,{user:a.user}),...Xn,...r&&{Actions:Fr}}})]}):
n(k,{children:[He,"."]})}),o]})}function Ur({user:e}){let{page:t,buttons:o}=Yn({user:e});return n(b,{title:`Conversation\
s of ${e}`,children:[n(T,{of:t,children:s=>s?n(x,{name:"Conversations",rows:s.participants,empty:"None that you may see.",
columns:{Timeline:r=>n(z,{id:r.timeline}),...Xn}}):n(k,{children:[He,"."]})}),o,n("pre",{children:R("participants",`--us\
er=${e}`)})]})}var ts=({params:{user:e}})=>n(p,{children:[n(V,{fields:{user:{label:"User",required:!0}},values:{user:e},
button:"List",send:t=>j("conversations",t)}),e?n(p,{children:[n(Jn,{user:e}),n(Ur,{user:e})]}):n("p",{class:"soft",children:"\
Name a user to see its dialogs, and where it is a participant."})]});var Gr=({role:e,first_seq_id:t})=>e==="PARTICIPANT_ROLE_UNSPECIFIED"?"was removed":`is a ${je(e)}, and sees from #${g(t)}`;
function Wr({timeline:e,appended:t,participant:o,gone_seq_id:s,trimmed_first_seq_id:r,deleted_last_seq_id:i}){return o?n(
p,{children:[n(po,{user:o.user})," ",Gr(o)]}):t?n(p,{children:["appended ",n(ne,{timeline:e,seq:t.seq_id})]}):s?`appende\
d #${s}, which is gone`:r?`trimmed before #${r}`:`deleted up to #${i}`}async function fo(e,t,o){try{let s={...e,with_participants:!t||
void 0};return{...await Kt("/v1/changes",s,o),old:t}}catch(s){if(t||!st(s))throw s;return fo(e,!0,o)}}async function zr(e,t,o){
let s=o&&!o.more?{position:o.position}:{now:!0},r=await fo({...e,...s},!!o?.old,t);return{changes:[...r.changes.toReversed(),
...o?.changes??[]].slice(0,q),position:r.position,more:"position"in s&&!r.caught_up,old:r.old}}async function Vr(e,t,o){
let s=await fo({...e,position:t||void 0},!1,o),[r,i]=[s.changes.slice(0,q),s.changes.length>q],a=i?r.at(-1).position:s.position;
return{changes:r,position:a,more:i||!s.caught_up,old:s.old}}function os({params:{prefix:e}}){let[[t,o],[s,r]]=[A(!0),A(!1)],
{token:i,buttons:a}=G(e,t),c={prefix:e,without_content:!s},d=v((l,h)=>t?zr(c,l,h):Vr(c,i,l),[c,t,i],t?F:0);return n(p,{children:[
n(V,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:l=>j("changes",l)}),n(b,{title:t?"From now on\
, newest first":"From the oldest that is kept",tools:n(p,{children:[n(Z,{on:t,set:o,children:"Live"}),n(Se,{verb:"change\
s",timeline:e,on:s,set:r})]}),children:[n(T,{of:d,children:({changes:l,more:h,old:f})=>n(p,{children:[f&&n(k,{children:[
He,"."]}),t&&h&&n(k,{tone:"warn",children:"Changes come faster than this page takes them. It skips some."}),n(x,{name:"C\
hanges",rows:l,id:u=>u.position,empty:"No change yet.",columns:{Timeline:u=>n(z,{id:u.timeline}),Change:Wr,Time:u=>(u.appended??
u.changed_at)&&n(S,{of:u.appended?.server_time??u.changed_at}),Sender:u=>u.appended?.sender??u.actor,Content:u=>u.appended&&
n(Ee,{of:u.appended,shown:s})}})]})}),!t&&a(d.data?.more?d.data.position:void 0)]})]})}var Ue=e=>Number(e.uptime_millis);function Kr(e,t){let[o,s]=[(Ue(t)-Ue(e))/1e3,[...t.bucket_seconds,1/0]],r=(i,a)=>Math.
max(0,Number(a)-Number(i));return t.stages.map(({stage:i,messages:a,buckets:c},d)=>{let m=e.stages[d];return{gateway:t.gateway,
stage:i,messages:a,seconds:o,rate:r(m.messages,a)/o,buckets:s.map((l,h)=>[l,r(m.buckets[h],c[h])])}})}function Jr(e){let t=he(
[]);return t.current=e.map(o=>[...(t.current.find(s=>s[0].gateway===o.gateway)??[]).filter(s=>Ue(s)<Ue(o)&&Ue(s)>Ue(o)-et),
o]),t.current.flatMap(o=>Kr(o[0],o.at(-1)))}function ns({of:e}){let t=Jr(e.figures),o=r=>e.figures.find(i=>i.gateway===r),
s=r=>r===void 0?"\u2013":g(r);return n(p,{children:[n(b,{title:"Gateways",children:n(x,{name:"Gateways",rows:e.gateways,
empty:"No gateway is attached.",columns:{Gateway:r=>r,State:r=>e.silent_gateways.includes(r)?n(w,{tone:"bad",children:"s\
ilent"}):n(w,{tone:"good",children:"answers"}),Sessions:r=>s(o(r)?.sessions),Slow:r=>s(o(r)?.slow_sessions),Up:r=>N(Number(
o(r)?.uptime_millis)/1e3)}})}),t.length>0&&n(b,{title:"Delivery",children:[n(x,{name:"Delivery",rows:t,columns:{Gateway:r=>r.
gateway,Stage:r=>r.stage,"Since its start":r=>g(r.messages),"A second":r=>we(r.rate),p50:r=>N(kt(.5,r.buckets)),p99:r=>N(
kt(.99,r.buckets)),Over:r=>N(r.seconds||NaN)}}),n("small",{class:"soft",children:"A message counts for each session. Tim\
es run from its append. Rates and times are of all sessions, since you opened this page, and five minutes at most."})]})]})}var Mt=e=>`${e.user}#${e.device}`;function Yr({of:e}){let t=v(async o=>{let{sessions:s}=await _("SessionService/ListSess\
ions",{user:e.user,limit:1e3},o),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.all(r.map(async i=>{
let a=await _("TimelineService/GetTimeline",{timeline:i.timeline,without_content:!0},o).catch(Ie(403,404));return{...i,head:a?.
timeline.last_seq_id}}))},[Mt(e)]);return n(b,{title:`Position of ${Mt(e)}`,children:n(T,{of:t,children:o=>n(x,{name:"Po\
sitions",rows:o,empty:"It follows no timeline.",columns:{Timeline:s=>n(z,{id:s.timeline}),"Pushed up to":s=>g(s.last_seq_id),
Head:s=>s.head?g(s.head):"empty, or not yours to see",Behind:s=>s.head&&g(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}var Xr=({
of:{user:e,device:t}})=>n(O,{verb:"admin",label:"Close",title:`Close the session of ${e}#${t}`,effect:"The device loses \
nothing, and may connect again. To keep it out, revoke its credentials.",command:()=>R("session","close",e,t),run:async o=>(await _(
"SessionService/CloseSession",{user:e,device:t},o)).found?"Its gateway was told to close it.":"The leader knows no such \
session."});function ss({params:e}){let{user:t,timeline:o}=e,[[s,r],[i,a]]=[A(!1),A()],{token:c,buttons:d}=G(t,o,s),m={user:t,
timelines:o?[o]:[],slow_only:s,limit:q,with_figures:!0,...JSON.parse(c||"{}")},l=v(u=>_("SessionService/ListSessions",m,
u),[m],F),h=l.data?.truncated?l.data.sessions.at(-1):void 0,f=he(void 0);return f.current=l.data??f.current,n(p,{children:[
f.current&&n(ns,{of:f.current}),i&&n(Yr,{of:i}),n(b,{title:"Sessions",tools:n(Z,{on:s,set:r,children:"Slow ones only"}),
children:[n(V,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"List",send:u=>j("device\
s",u)}),n(T,{of:l,children:({sessions:u})=>n(x,{name:"Sessions",rows:u,id:Mt,columns:{User:y=>y.user,Device:y=>y.device,
Gateway:y=>`${y.gateway}, by ${y.transport}`,App:y=>y.app_version,Age:y=>N(Number(y.age_millis)/1e3),Unsent:y=>n(p,{children:[
B(y.unsent_bytes)," ",y.slow&&n(w,{tone:"warn",children:"slow"})]}),Actions:y=>n("div",{class:"row",children:[n("button",
{"aria-label":`Position of ${Mt(y)}`,onClick:()=>a(y),children:"Position"}),n(Xr,{of:y})]})}})}),d(h&&JSON.stringify({after_user:h.
user,after_device:h.device}))]})]})}var oe=e=>e.at(-1).nodes,Y=e=>t=>oe(t).filter(o=>e(s=>Xe(o.metrics,s),o)).map(o=>o.name),ct=e=>t=>oe(t).filter((o,s)=>Tt(
t,s).some(e)).map(o=>o.name),rs=e=>t=>oe(t).filter((o,s)=>e(t.map(r=>r.nodes[s]))).map(o=>o.name),is=e=>oe(e).some(({status:t})=>t?.
leader_id),Zr=e=>oe(e).some(({status:t})=>t?.backup_schedules?.some(o=>!Qe(o,t))),ho=e=>1-e("disk_free_bytes")/e("disk_s\
ize_bytes"),Qr=e=>oe(e).flatMap(({status:t})=>t?.standby?[]:t?.members??[]).filter(t=>!t.reachable&&!t.standby).map(t=>t.
node_id),as=e=>t=>(W(oe(t))?.members??[]).filter(e).map(o=>o.node_id),ei=e=>{let t=W(oe(e))?.members.filter(o=>o.standby&&
!o.reachable)??[];return oe(e).filter(o=>to(o)&&!t.some(s=>s.node_id===o.name)).map(St)},cs=e=>t=>{let o=W(oe(t));return(o&&
e(o))??[]},ti=e=>t=>oe(t).flatMap(({metrics:o})=>(o?.get("job_held")??[]).map(s=>s.labels.name).filter(s=>e(r=>o.get(r)?.
find(i=>i.labels.name===s)?.value??NaN))),oi=[["TidemarkNodeDown","critical","A node does not answer.",ei],["TidemarkMem\
berUnreachable","critical","A member is not reached by another one.",Qr],["TidemarkNoLeader","critical","The cluster has\
 no leader, and takes no writes.",e=>W(oe(e))&&!is(e)?["cluster"]:[]],["TidemarkStandstill","critical","A node has work,\
 and makes no progress.",rs(e=>e.some(t=>ye(t.metrics,"raft_standstill_seconds").some(o=>o>5)))],["TidemarkDiskAlmostFul\
l","critical","A disk is more than 90 % full, or close to the reserve of its node.",Y(e=>ho(e)>.9||e("disk_free_bytes")<
4*e("disk_reserve_bytes"))],["TidemarkSnapshotBlocked","critical","A node needs a snapshot, and cannot get one.",Y(e=>e(
"raft_snapshot_blocked")===1)],["TidemarkNodeRestarts","warning","A node ends and starts again and again.",rs(e=>new Set(
e.flatMap(t=>t.status?.started_at??[])).size-1>2)],["TidemarkLeaderChanges","warning","The leader changes again and agai\
n.",ct(e=>Pe(e,"raft_leader_changes_total")>12)],["TidemarkFollowerLags","warning","A node is more than ten seconds behi\
nd the leader.",e=>is(e)?Y(t=>t("raft_staleness_seconds")>10)(e):[]],["TidemarkFsyncSlow","warning","One in a hundred sy\
ncs of the log takes more than 100 ms.",ct(e=>Ze([e],"raft_log_append_seconds")>.1)],["TidemarkDiskFilling","warning","A\
 disk is more than 80 % full.",Y(e=>ho(e)>.8&&ho(e)<=.9)],["TidemarkLittleRoomForSnapshot","warning","A node will soon h\
ave no room to receive a snapshot.",Y(e=>e("disk_free_bytes")<1.25*e("store_table_bytes")+e("disk_reserve_bytes"))],["Ti\
demarkCertificateExpires","warning","The certificate of a node expires within 14 days.",Y(e=>e("tls_expiry_timestamp_sec\
onds")-Date.now()/1e3<14*86400)],["TidemarkKeysUnusable","warning","A node cannot use its new TLS files, or read the key\
s for tokens.",Y(e=>e("tls_files_broken")===1||e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning","Anybody \
who reaches a node can read and delete everything.",Y(e=>e("insecure")===1)],["TidemarkCallsRefused","warning","A node r\
efuses calls because too much is in flight.",ct(e=>Pe(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClocksApart",
"warning","The clock of a member is more than 500 ms off.",as(e=>Math.abs(parseFloat(e.clock_offset??""))-parseFloat(e.clock_error??
"")>.5)],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",Y(e=>e("raft_c\
lock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs one snapshot afte\
r the other.",e=>ct(t=>Pe(t,"raft_snapshots_installed_total")>2.5)(e,0).concat(Y(t=>t("raft_installs_since_caught_up")>1)(
e))],["TidemarkJobBehind","warning","A job of the leader keeps failing, or is more than an hour behind.",ti(e=>e("job_fa\
iling_seconds")>900||e("job_oldest_due_seconds")>e("job_interval_seconds")+3600&&e("job_held")===0)],["TidemarkErasureOv\
erdue","warning","Removed text is not erased from a server's files in time.",Y(e=>e("erasure_pending_seconds")>e("erasur\
e_deadline_seconds"))],["TidemarkCacheTooSmall","warning","A cache of the store is too small.",e=>oe(e).flatMap(t=>(t.metrics?.
get("store_memory_short")??[]).filter(o=>o.value>.5).map(o=>`${t.name} (${o.labels.flag})`))],["TidemarkArchiveFails","w\
arning","A node cannot use the archive.",Y(e=>e("archive_failing_seconds")>0)],["TidemarkArchiveDamaged","critical","An \
object of the archive is lost or damaged.",ct(e=>Pe(e,"archive_damaged_reads_total")>0)],["TidemarkArchiveGarbageOverdue",
"warning","Removed text is not deleted from the archive in time.",Y((e,{metrics:t})=>ye(t,"archive_garbage_age_seconds").
some(o=>o>e("archive_grace_seconds")+3600))],["TidemarkArchiveIncomplete","critical","The object store lacks objects of \
the archive.",Y(e=>e("archive_missing_objects")>0)],["TidemarkArchiveComparisonOverdue","warning","The archive was not c\
ompared with its index in time.",Y(e=>e("archive_comparison_age_seconds")>e("archive_comparison_interval_seconds")+21600)],
["TidemarkArchiveUnclaimed","warning","A restored or recovered cluster only reads the archive.",Y(e=>e("archive_unclaime\
d")>0)],["TidemarkSettingsDiffer","critical","A setting that must be equal differs among the nodes.",cs(e=>e.setting_differences?.
filter(t=>parseFloat(t.unchanged_for??"")>900).map(t=>t.flag))],["TidemarkCredentialExpires","warning","A key, token, ce\
rtificate or revocation list expires soon.",e=>oe(e).flatMap(t=>t.metrics?.get("credentials_expiring")??[]).filter(t=>t.
value>0&&t.labels.kind!=="node-certificate").map(t=>t.labels.kind)],["TidemarkStandbyBehind","warning","A standby is mor\
e than a minute behind.",as(e=>parseFloat(e.standby_lag??"")>60||e.standby&&!e.reachable)],["TidemarkBackupOverdue","war\
ning","A schedule has not stored its backup in time.",cs(e=>e.backup_schedules?.filter(t=>Qe(t,e)).map(({name:t})=>t))],
["TidemarkBackupTooOld","warning","No node has delivered a backup for 26 hours.",(e,t)=>t>26*3600&&!Zr(e)?["cluster"]:[]]],
ni=3600,si=[["TidemarkHookStopped","critical","No server works for a hook.",e=>e.status==="stopped"||e.status==="silent"],
["TidemarkHookLags","critical","A hook is more than five minutes behind.",e=>e.lag>300],["TidemarkHookGap","critical","A\
 hook has missed changes, and its backend must catch up by itself.",e=>e.gapAge<ni],["TidemarkHookFails","warning","A ho\
ok cannot deliver its events.",e=>e.status==="failing"],["TidemarkHookRefused","warning","The endpoint of a hook has ref\
used events for good.",e=>e.refused>0]],ls=["TidemarkNotScraped","TidemarkNodesDiffer","TidemarkComparisonTooOld","Tidem\
arkServerDown","TidemarkNoGateway","TidemarkGatewayDetached","TidemarkGatewayRefuses","TidemarkBeforeAppendFails","Tidem\
arkArrivalDrops","TidemarkArchiveBacklog","TidemarkSearchIndexFails"],_o=(...e)=>si.map(([t,o,s,r])=>({name:t,severity:o,
summary:s,about:e.filter(r).map(i=>i.name)})).filter(t=>t.about.length),ds=(e,...t)=>oi.map(([o,s,r,i])=>({name:o,severity:s,
summary:r,about:[...new Set(i(...t))]})).filter(o=>o.about.length).concat(_o(...e)).sort((o,s)=>o.severity.localeCompare(
s.severity));var Me="hooks/",ie=e=>typeof e=="string"?e:"",us=e=>Number.isSafeInteger(e)?Number(e):0,Ot=e=>Object(e);function ms({attributes:e}){
try{return Ot(JSON.parse(e.state??""))}catch{return{}}}function ri(e,t){let o=ms(e),s=c=>(t-Date.parse(ie(c)))/1e3,r=s(o.
reported_at),i=!(r<=Number(o.lease_seconds)),a=Math.max(0,...Object.values(Ot(o.streams)).map(c=>Number(Ot(c).lag_seconds)||
0));return{name:e.timeline.slice(Me.length),status:o.stopped?"stopped":i?"silent":o.failing?"failing":"active",server:ie(
o.server),endpoint:ie(o.endpoint),prefix:ie(o.prefix),events:Array.isArray(o.events)?o.events.map(ie):[],reportedAt:ie(o.
reported_at),lag:o.stopped||i?a+Math.max(0,r):a,lastError:ie(o.last_error),lastErrorAt:ie(o.last_error_at),blocked:(Array.
isArray(o.blocked)?o.blocked:[]).map(Ot).map(c=>({id:ie(c.id),type:ie(c.type),timeline:ie(c.timeline),held:c.held===!0})),
refused:us(o.refused),gaps:us(o.gaps),lastGapAt:ie(o.last_gap_at),gapAge:s(o.last_gap_at)}}var ii=e=>!e.timeline.includes(
"/",Me.length)&&"reported_at"in ms(e);async function Lt(e){let t={prefix:Me,page_size:1e3,without_content:!0},{timelines:o,
next_page_token:s}=await _("TimelineService/ListTimelines",t,e),[r,i]=[o.filter(ii),!!s];if(!r.length)return{hooks:[],more:i};
let a=performance.now(),{cluster_time:c}=await _("ClusterService/Status",{},e),d=(Date.parse(c??"")||Date.now())-(performance.
now()-a);return{hooks:r.map(m=>ri(m,d)),more:i}}var ai={active:"good",failing:"bad",stopped:"warn",silent:"bad"},ps=e=>`${Me}${e.name}/refused`,ci=e=>({title:"Send them\
 again",effect:"The hook's server posts the refused events again, after newer ones of their timelines. Those that the en\
dpoint still refuses are kept.",command:()=>R("hooks","resend",e.name),async run(t){let o={timeline:ps(e),without_content:!0},
s={resend:(await _("TimelineService/GetTimeline",o,t)).timeline.last_seq_id};return await _("TimelineService/UpdateTimel\
ine",{timeline:Me+e.name,set:s},t),`The server of ${e.name} is asked to send them.`}});function li({hook:e}){let[t,o]=A(
!1),[s,r]=[Me+e.name,ps(e)],i=v(l=>_("AccessService/Can",{timeline:s},l)).data,a={timeline:r,newest:!0,limit:q,without_content:!t},
c=v(l=>_("TimelineService/Read",a,l),[t],F),d=n("span",{class:"soft",children:"masked"}),m=n(p,{children:[n(Se,{verb:"re\
ad",timeline:r,on:t,set:o}),i&&Fe(i,"recipients")&&n(O,{...ci(e)})]});return n(b,{title:"Refused events",tools:m,children:[
n(T,{of:c,children:({messages:l})=>n(x,{name:"Refused events",rows:l.toReversed(),id:h=>h.seq_id,columns:{Refused:h=>n(S,
{of:h.server_time}),Type:h=>h.type,Answer:h=>t?n("div",{class:"payload",children:h.attributes.answer}):d,Event:h=>t?n("c\
ode",{class:"payload",children:it(h.payload)}):d}})}),e.refused>q&&n("p",{class:"soft",children:["The older ones are in ",
n(z,{id:r}),"."]})]})}function di({hook:e}){return n(p,{children:[n(b,{title:`The hook ${e.name}`,children:[_o(e).map(t=>n(
k,{tone:t.severity==="critical"?"bad":"warn",children:[t.summary," ",n(ee,{alert:t.name})]})),e.blocked.map(t=>n(k,{tone:"\
warn",children:["The endpoint keeps failing on an event of the type ",t.type,t.timeline&&n(p,{children:[" in ",n(z,{id:t.
timeline})]}),".",t.held?" Only its timeline waits.":" Its whole stream waits."," To give it up, run ",n("code",{children:R(
"hooks","skip",e.name,t.id)}),"."]})),n(Q,{of:{Endpoint:e.endpoint,Events:e.events.join(", "),Timelines:e.prefix?`beginn\
ing with ${e.prefix}`:"all",Server:e.server,"Last report":n(S,{of:e.reportedAt}),Gaps:e.gaps>0&&n(p,{children:[g(e.gaps),
", the last at ",n(S,{of:e.lastGapAt})]})}})]}),e.refused>0&&n(li,{hook:e})]})}function ui({hooks:e}){return n(x,{name:"\
Hooks",rows:e,id:t=>t.name,empty:"No hook that you may see has run.",columns:{Hook:t=>n("a",{href:U("hooks",{name:t.name}),
children:t.name}),State:t=>n(w,{tone:ai[t.status],children:t.status}),Lag:t=>N(t.lag),Refused:t=>t.refused?n(w,{tone:"wa\
rn",children:$(t.refused,"event")}):"none","Last error":t=>t.lastError?n(p,{children:[n("div",{class:"payload",children:t.
lastError}),n("small",{class:"soft",children:n(S,{of:t.lastErrorAt})})]}):"none"}})}function fs({params:{name:e}}){return n(
T,{of:v(Lt,[],F),children:({hooks:t,more:o})=>{let s=e?t.find(r=>r.name===e):t[0];return n(p,{children:[n(b,{title:"All \
hooks",children:[n(ui,{hooks:t}),o&&n(k,{tone:"warn",children:["There may be more: see ",n("code",{children:R("hooks","s\
tatus")}),"."]}),n("small",{class:"soft",children:"The lag is the age of the oldest change that the endpoint may lack. T\
he last error stays after a recovery. A hook is silent if no server has reported within its lease."})]}),s&&n(di,{hook:s},
s.name),e&&!s&&n(k,{tone:"warn",children:["There is no hook ",e," that you may see."]})]})}})}var mi=65536,pi=16384;async function hs(e,t){let o=qe(),s=(i,a=e,c=t)=>Promise.all(a.map(d=>_("ClusterService/Audit",{audit_id:o,
...i},c,d.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,c,d,m]=["",mi,0,0];for(;;){
let l=await s({part:{after_key:a,max_records:c}}),h=l[0];if(l.every(f=>f.digest===h.digest&&f.records===h.records&&f.more===
h.more)){if([a,d,m]=[h.last_key,d+Number(h.records),m+Number(h.bytes)],!h.more)break}else if(c>1)c/=2;else{let f=l.map((u,y)=>`${e[y].
name} has ${u.last_is||"nothing"}`);throw new Error(`the nodes differ: ${f.join("; ")}. See the runbook TidemarkNodesDif\
fer`)}}return`No difference: ${$(e.length,"node")} with the same ${$(d,"record")} (${B(m)}) at log index ${g(i)}.`}try{for(let i=256;;i*=
4){let a=(await s({end:!0})).map(c=>Number(c.applied_index));try{return await r(String(Math.max(...a)+i))}catch(c){if(!(c instanceof
D)||![400,409].includes(c.status)||i>=pi)throw c}}}finally{await s({end:!0},e,new AbortController().signal).catch(()=>{})}}var fi={id:{label:"Id of the new node",required:!0},dir:{label:"Its empty data directory",required:!0},client:{label:"Cl\
ient address",required:!0},raft:{label:"Raft address",required:!0},http:{label:"HTTP address",required:!0}},_s=e=>e.replace(
/:\d*$/,"");function hi({raft_address:e},t){let o=r=>`${_s(e)}:${Number(e.split(":").at(-1))+r}`,s=t.length+1;for(;t.some(
r=>r.node_id===`n${s}`);)s++;return{id:`n${s}`,dir:"/var/lib/tidemark/data",client:o(-1),raft:e,http:o(1)}}function _i(e,t,o,s){
let[r,i]=[s.id??"",t.filter(d=>d.reachable).map(d=>d.client_address)],a=new Set([s.client,s.http].map((d="")=>`--host=${_s(
d).replace(/[[\]]/g,"")}`)),c=[`--tls-cert=certs/node-${r}.crt`,`--tls-key=certs/node-${r}.key`,"--tls-ca=certs/ca.crt",
"--tls-crl=certs/ca.crl"];return[R("member","remove",e.node_id),"# Then you run, with the other settings of your nodes:",
...o?[R("cert","node",r,...a)]:[],R("serve",`--node-id=${r}`,`--data-dir=${s.dir}`,`--listen=${s.client}`,`--raft-listen\
=${s.raft}`,`--http-listen=${s.http}`,...o?c:[],`--join=${i}`)].join(`
`)}async function gi(e,t,o){for(;;await Ke(F,t)){let s=W(await ce(t))?.members??[],r=s.find(i=>i.node_id===e);if(r?.reachable&&
ve(r))return`${e} has joined, has caught up, and votes. The members are ${s.map(i=>i.node_id).join(", ")}.`;o(s.length?r?
r.reachable?`${e} has joined, and catches up. Its lag is ${g(r.lag)}.`:`${e} has joined, but the members do not reach it\
 at ${r.raft_address}.`:`Start ${e} now. Waiting for it to join.`:"No node answers.")}}function gs({member:e,members:t}){
let[o,s]=[e.node_id,ue(ae).caller.method!=="anonymous"];return n(O,{final:!0,label:"Replace",title:`Replace ${o}`,fields:fi,
values:hi(e,t),effect:`This removes ${o} for good: its data directory can never come back. If it is only stopped, start \
it
        instead. You then start the new node, and this dialog watches it until it votes.`,command:r=>_i(e,t,s,r),run:async(r,{
id:i},a)=>{if(t.some(c=>c.node_id===i&&c!==e))throw new Error(`${i} is a member already`);return await _("ClusterService\
/RemoveMember",{node_id:o},r),`${o} is removed. ${await gi(i,r,c=>a(`${o} is removed. ${c}`))}`}})}var go={Member:e=>n("strong",{children:e.node_id}),Role:e=>e.leader?"leader":ve(e)?"voter":e.standby?"standby":"non-vote\
r",State:e=>e.reachable?e.stalled?n(w,{tone:"bad",children:"stalled"}):e.drained?n(w,{tone:"warn",children:"drained"}):e.
behind_reason||e.transfer?n(w,{tone:"warn",children:"behind"}):n(w,{tone:"good",children:"reachable"}):n(w,{tone:"bad",children:"\
unreachable"}),Applied:e=>e.reachable&&g(e.applied_index),Lag:e=>e.standby_lag?N(e.standby_lag):e.reachable&&g(e.lag),Clock:e=>e.
reachable&&e.clock_error&&`${N(e.clock_offset)} \xB1 ${N(e.clock_error)}`},bo=({of:e})=>n(p,{children:e.members.filter(t=>!t.
reachable).map(t=>{let o=(Date.parse(e.cluster_time??"")-Date.parse(t.last_heard_at??""))/1e3;return n(k,{tone:"warn",children:[
t.last_heard_at?n(p,{children:[t.node_id," was last heard at ",n(S,{of:t.last_heard_at}),", ",N(Math.round(o))," ago."]}):
`${e.node_id} does not know when ${t.node_id} was last up.`,t.unreachable_reason&&` ${e.node_id} reports: ${t.unreachable_reason}\
.`," ","If it is only stopped or rebooting, start it: it catches up by itself. Replace it only if its disk is lost. ",n(
ee,{alert:"TidemarkMemberUnreachable"})]})})});function bi(e){let[t,o,s]=[Number(e.done_bytes),Number(e.total_bytes),Number(
e.bytes_per_second)];return[o?`${Math.min(100,Math.floor(100*t/o))}%, ${B(t)} of ${B(Math.max(t,o))}`:B(t),s&&`${B(s)}/s`,
s&&t<o&&`about ${N(Math.ceil((o-t)/s))} left`].filter(Boolean).join(", ")}var yo=({of:e})=>n(p,{children:e.members.filter(
t=>t.transfer||t.reachable&&t.behind_reason).map(t=>n(k,{tone:"warn",children:[t.node_id," ",t.transfer?`receives a snap\
shot: ${bi(t.transfer)}`:`does not keep up: ${t.behind_reason}`,"."]}))}),yi=async(e,t)=>`${(await _("ClusterService/Tra\
nsferLeadership",{node_id:e},t)).leader_id} leads now.`;async function vi(e,t){let{members:o}=await _("ClusterService/Re\
moveMember",{node_id:e},t);return`${e} is removed. The members are ${o.map(s=>s.node_id).join(", ")}.`}async function wi(e,t,o){
let{streams:s}=await _("ClusterService/Drain",{node_id:e},o,t.path);return`${e} is drained, and has sent ${$(s,"stream")}\
 to other nodes. You can stop it now.`}function ki({member:e,members:t,node:o}){let s=e.node_id,r=o?"":" This page does \
not reach it.";return n("div",{class:"row",children:[!ve(e)&&!e.standby&&n(O,{label:"Promote",title:`Promote ${s}`,effect:"\
It gets a vote. It must have caught up.",command:()=>R("member","promote",s),run:i=>_("ClusterService/PromoteMember",{node_id:s},
i).then(()=>`${s} votes now.`)}),ve(e)&&e.reachable&&!e.leader&&!e.drained&&n(O,{label:"Hand over",title:`Make ${s} the \
leader`,effect:"Writes pause for a moment.",command:()=>R("leader","transfer",s),run:i=>yi(s,i)}),e.reachable&&!e.drained&&
n(O,{label:"Drain",title:`Prepare ${s} for a stop`,command:()=>R("member","drain",s),effect:"It gives up leadership, is \
not ready, and sends its clients away. It keeps its vote."+r,run:o&&(i=>wi(s,o,i))}),e.drained&&n(O,{label:"Resume",title:`\
Let ${s} serve again`,command:()=>R("member","resume",s),effect:"It is ready again, and takes clients."+r,run:o&&(i=>_("\
ClusterService/Drain",{node_id:s,resume:!0},i,o.path).then(()=>`${s} serves again.`))}),e.reachable&&n(O,{label:"Snapsho\
t",title:`Take a snapshot of ${s}`,effect:"It makes its state durable, and shortens its log."+r,command:()=>R("snapshot",
"--endpoints",e.client_address),run:o&&(async i=>{let{index:a}=await _("ClusterService/TakeSnapshot",{},i,o.path);return`${s}\
 has a snapshot at log index ${g(a)}.`})}),!e.reachable&&ve(e)&&n(gs,{member:e,members:t}),n(O,{final:!0,label:"Remove",
title:`Remove ${s} for good`,effect:"Its data directory can never come back.",command:()=>R("member","remove",s),run:i=>vi(
s,i)})]})}var Si=()=>n(O,{verb:"member",title:"Add a member",effect:"It gets no vote yet. A node that is started with --\
join needs none of this.",fields:{id:{label:"Node id",required:!0},raft:{label:"Raft address",required:!0}},command:e=>R(
"member","add",e.id||"NODE-ID",e.raft||"HOST:PORT"),run:(e,t)=>_("ClusterService/AddMember",{node_id:t.id,raft_address:t.
raft},e).then(()=>`${t.id} is a member without a vote. Promote it when it has caught up.`)});function Ti({members:e,nodes:t}){
let o=e.filter((s,r)=>!t[r]).map(s=>s.node_id).join(", ");return n(O,{verb:"audit",title:"Compare all members",command:()=>R(
"audit","--state"),effect:o?`This page does not reach ${o}. Use the command, or tidemark console with all nodes.`:"Each \
member reads all its data at one log index. Clients can write meanwhile.",run:o?void 0:s=>hs(t,s)})}function bs(){let e=te(
"member");return n(T,{of:v(t=>ce(t),[],F),children:t=>{let o=W(t);if(!o){let c=t.map(d=>`${St(d)}: ${d.error.message}`).
join("; ");return n(k,{tone:"bad",children:[Be(t),". ",c,". Trying again."]})}let{members:s}=o,r=c=>t.find(d=>d.status?.
node_id===c.node_id),i=s.filter(ve),a=i.filter(c=>c.reachable&&!c.behind_reason).length-(Math.floor(i.length/2)+1);return n(
p,{children:[n(k,{tone:a>0?"good":a?"bad":"warn",children:a>0?`The cluster survives the loss of ${a} of its ${i.length} \
voters.`:a?"A majority of the voters is not reachable, or does not keep up.":"The next loss of a voter stops all writes."}),
n(b,{title:"Configuration",tools:n(p,{children:[n(Si,{}),n(Ti,{members:s,nodes:s.map(r)})]}),children:[n(x,{name:"Member\
s",rows:s,id:c=>c.node_id,columns:{...go,Raft:c=>c.raft_address,...e&&{Actions:c=>n(ki,{member:c,members:s,node:r(c)})}}}),
n(bo,{of:o}),n(yo,{of:o}),!e&&n("p",{class:"soft",children:"Changing members needs the verb member."})]})]})}})}function Ge(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return n("li",{class:t,children:[
n("h3",{children:e.name}),n("strong",{children:e.figure??g(e.has)+(e.of===void 0?"":` of ${g(e.of)}`)}),n("ul",{children:e.
children})]})}function xi({of:e}){let[t,o]=[e.message,te("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>n("li",{children:i.reader}));return n("ol",{class:"way",children:[n(Ge,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":g(e.log_index),children:n("li",{children:"committed"})}),n(Ge,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>n("li",{children:[r.node_id," ",n(w,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),n(
Ge,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>n("li",{children:a?`${r}, trimm\
ed`:n(ne,{timeline:r,seq:i,children:[r," #",i]})}))}),n(Ge,{name:"Pushed to",has:e.pushed_to.length,figure:o?void 0:"not\
 known",children:[e.pushed_to.map(r=>n("li",{children:[r.user,"#",r.device," ",n("span",{class:"soft",children:["at ",r.
gateway]})]})),n("li",{class:"soft",children:o?"of the sessions that are open":"needs the verb audit"})]}),n(Ge,{name:"S\
tored by",has:e.delivered_count,of:e.cursor_count,children:s(!1)}),n(Ge,{name:"Read by",has:e.read_count,of:e.cursor_count,
children:s(!0)})]})}function Ai({reach:e,first_seq_id:t}){return{REACH_NEVER_TOOK_PART:"is no participant, and no remova\
l is on record",REACH_REMOVED:"was removed",REACH_JOINED_LATER:`joined later, at #${t}`,REACH_MARKED_AT_JOIN:"got it as \
history from before the join",REACH_CLEARED:"has cleared it",REACH_NOT_FETCHED:"has not fetched it from the timeline. To\
 see the inbox, you need inspect on it",REACH_NOT_IN_INBOX:"did not get it in the inbox, and no device has fetched it",REACH_IN_INBOX:"\
got it in the inbox, but no device has fetched it",REACH_DELIVERED:"has it on a device",REACH_READ:"has read it"}[e]??e}
function Ni({of:{timeline:e,seq_id:t}}){return n(T,{of:v(o=>_("TimelineService/Get",{timeline:e,seq_id:t},o)),children:({
message:o})=>n(p,{children:[n(Ee,{of:o,shown:!0}),n("small",{children:["Digest ",n("code",{children:ke(o.digest)})]})]})})}
function Ri({of:{log_index:e,message:t}}){let[o,s]=[Date.parse(t.server_time),n("code",{children:["tidemark.log_index=",
e]})],r=C.trace_url.replaceAll("{log_index}",e).replaceAll("{from}",String(o-6e4)).replaceAll("{to}",String(o+6e4));return n(
p,{children:["If it was traced: ",r?n("a",{href:r,target:"_blank",rel:"noreferrer",children:s}):s]})}function Ci({timeline:e,
seq:t,id:o,user:s}){let[[r,i],[a,c]]=[A(!1),A(0)],d=v(m=>_("TimelineService/Explain",{timeline:e,seq_id:t,message_id:o,user:s,
max_items:q,without_content:!0},m),[a]);return n(T,{of:d,children:m=>{let l=m.message,h=l.revision&&l.revision.seq_id!==
"0"?l.revision:void 0;return n(p,{children:[n(b,{title:"Its way",tools:n("button",{onClick:()=>c(a+1),children:"Ask agai\
n"}),children:[m.user&&n("p",{children:[n("strong",{children:s})," ",Ai(m.user),"."]}),n(xi,{of:m}),m.truncated&&n(k,{children:[
"All are counted, but at most ",q," inboxes and readers are named."]}),n("small",{class:"soft",children:"Stored and read\
 go by the cursors of this timeline. An inbox has its own."})]}),n(b,{title:"The message",tools:n(Se,{verb:"read",timeline:e,
on:r,set:i}),children:n(Q,{of:{Timeline:n(z,{id:l.timeline}),SeqId:l.seq_id,"Message id":l.message_id,Sender:l.sender,Type:l.
type,Content:r?n(Ni,{of:l}):n(Ee,{of:l,shown:!1}),"Client time":l.client_time&&n(S,{of:l.client_time}),"Server time":n(S,
{of:l.server_time}),"Last revision":h&&n(p,{children:[n(ne,{timeline:l.source?.timeline??l.timeline,seq:h.seq_id}),", ",
n(S,{of:h.time})]}),Trace:m.log_index!=="0"&&n(Ri,{of:m}),Command:n("code",{children:R("explain",l.timeline,"--seq",l.seq_id)})}})})]})}})}
var ys=({params:e})=>n(p,{children:[n(V,{fields:{timeline:{label:"Timeline",required:!0},seq:{label:"SeqId"},id:{label:"\
or message id"},user:{label:"For the user"}},values:e,button:"Explain",send:t=>j("message",t)}),e.timeline?n(Ci,{...e},JSON.
stringify(e)):n("p",{class:"soft",children:"Name a message to see its way from the log to the devices."})]});var $i=20;function Pi({of:e}){return e.failure?n(p,{children:[n(w,{tone:"bad",children:"failing"})," for ",N(e.failing_for),
": ",e.failure]}):e.held_reason?n(p,{children:[n(w,{tone:"warn",children:"held"})," ",e.held_reason]}):n(w,{tone:"good",
children:e.backlog==="0"?"idle":"working"})}function Ei(){return n(T,{of:v(t=>_("ClusterService/ListUserErasures",{page_size:$i},
t),[],5*F),children:({erasures:t,next_page_token:o})=>n(p,{children:[n(x,{name:"Erasures that have not ended",rows:t,id:s=>s.
user,columns:{User:s=>s.user,"Requested by":s=>s.requested_by,Started:s=>n(S,{of:s.erasure?.started_at}),Messages:s=>g(s.
erasure?.messages??0),"Waits for":s=>s.erasure?.outage}}),o&&n("p",{class:"soft",children:[n("code",{children:"tidemark \
erase-user --list"})," shows the others."]})]})})}function vs({of:e}){let t=te("audit"),o=e.jobs??[],s=r=>`${N(Math.max(
1,Math.round((Date.parse(e.cluster_time??"")-Date.parse(r))/1e3)))} ago`;return n(b,{title:"The leader's jobs",children:[
n(x,{name:"Jobs",rows:o,id:r=>r.name,empty:"Not known.",columns:{Job:r=>n("strong",{children:r.name}),Backlog:r=>g(r.backlog)+
(r.backlog_is_lower_bound?"+":""),"Oldest due":r=>N(r.oldest_due_age),"Last success":r=>r.last_success_at?s(r.last_success_at):
"\u2013",Failures:r=>g(r.failures),State:r=>n(Pi,{of:r})}}),e.jobs_unknown_reason&&n(k,{tone:"warn",children:[e.node_id,
": ",e.jobs_unknown_reason,"."]}),t&&o.some(r=>r.name==="user-erasure"&&r.backlog!=="0")&&n(Ei,{})]})}var Mi=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total","erasure_.*","store_memory_short",Et,"archive_(failing|garbage_age|grace)\
_seconds","archive_damaged_reads_total","credentials_expiring","job_(oldest_due_seconds|interval_seconds|failing_seconds\
|held)","raft_installs_since_caught_up","archive_(missing_objects|unclaimed|comparison_(age|interval)_seconds)","raft_sn\
apshot_blocked","store_table_bytes"].join("|")})$`);async function Oi(e,t=[]){let o=await ce(e,Mi),s=performance.now();return[
...t.filter(r=>r.millis>s-et),{millis:s,nodes:o}]}var Li=(e,t)=>e.length?Ye(e.map(o=>Pe(o,t)/o.seconds)):NaN,Ii=({nodes:e})=>Math.
max(...(W(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(t.lag))),qi=[["Appends a second",e=>Li(e,"rpc_messages_a\
ppended_total"),we],["Commit, p99",e=>Ze(e,"raft_commit_seconds"),N],["Fsync, p99",e=>Ze(e,"raft_log_append_seconds"),N],
["Largest lag, entries",(e,t)=>Ii(t),we]];function Bi(e){let[t,[o,s]]=[e.points[0][0],e.points.at(-1)],r=Math.max(...e.points.
map(([,c])=>c).filter(Number.isFinite)),i=Math.max(o-t,10*F),a=e.points.map(([c,d],m)=>{let l=e.points[m-1],h=l&&Number.
isFinite(l[1])&&c-l[0]<5*F,f=`${100-100*(o-c)/i} ${100-100*d/(r||1)}`;return Number.isFinite(d)?`${h?"L":"M"}${f}h0`:""});
return n("figure",{class:"tile",children:[n("figcaption",{children:e.name}),n("strong",{children:e.format(s)}),n("svg",{
viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",children:n("path",{d:a.join("")})}),n("small",{class:"\
soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${N(Math.ceil((o-t+1)/1e3))}`:"nothing measured yet"})]})}function Di({
history:e}){let t=e.map(({nodes:o},s)=>o.flatMap((r,i)=>Tt(e.slice(Math.max(0,s-1),s+1),i)));return n("div",{class:"tile\
s",children:qi.map(([o,s,r])=>n(Bi,{name:o,format:r,points:e.map((i,a)=>[i.millis,s(t[a],i)])}))})}function ji({alerts:e,
backups:t,hooksError:o}){return n(b,{title:"Alerts that would fire",tools:n("a",{href:U("runbook"),children:"All runbook\
s"}),children:[n("div",{"aria-live":"polite",children:n(x,{name:"Alerts",rows:e,id:s=>s.name,empty:"None.",columns:{Severity:s=>n(
w,{tone:s.severity==="critical"?"bad":"warn",children:s.severity}),Alert:s=>n(p,{children:[n("strong",{children:s.name}),
n("br",{}),s.summary]}),About:s=>s.name==="TidemarkBackupTooOld"?n(p,{children:["Restore point: ",t]}):s.about.join(", "),
Runbook:s=>n(ee,{alert:s.name})}})}),o&&n("p",{class:"soft",children:["The alerts of hooks may be missing or old: ",o.message,
"."]}),n("small",{class:"soft",children:["Only Prometheus can judge ",ls.join(", "),"."]})]})}function Fi({status:e,error:t}){
return e?[e.not_serving_reason.startsWith("this node is a standby")?"":e.not_serving_reason,e.sparing_reason,e.retention_held_reason,
...e.warnings,e.upgrade_held_reason&&`the upgrade is not complete: ${e.upgrade_held_reason}`,t?`its metrics are missing,\
 so most alerts cannot fire for it: ${t.message}`:""].filter(Boolean):[t.message]}var vo=(e,t)=>n(p,{children:[e,n("br",
{}),n("small",{class:"soft",children:t})]});function Hi({nodes:e}){let t=W(e),o=s=>r=>{let i=e.find(({status:a})=>a?.node_id===
r.node_id);return i&&s(i.status,i)};return n(b,{title:"Members",children:[n(x,{name:"Members",rows:t?.members??[],id:s=>s.
node_id,empty:"Not known.",columns:{...go,Log:o(s=>vo(`${g(s.first_log_index)} to ${g(s.last_log_index)}`,s.snapshot_index===
"0"?"no snapshot":`snapshot at ${g(s.snapshot_index)}`)),Data:o((s,{metrics:r})=>vo(B(s.disk_used_bytes),`${B(s.disk_free_bytes)}\
 of ${B(Xe(r,"disk_size_bytes"))} free`)),Certificate:o((s,{metrics:r})=>{if(!r)return"not known";let i=Xe(r,"tls_expiry\
_timestamp_seconds")-Date.now()/1e3;return Number.isNaN(i)?"none":i<0?"expired":`${N(i)} left`}),Version:s=>s.reachable&&
vo(s.version,o(r=>n("span",{title:r.started_at,children:["up ",N(Math.round((Date.parse(r.cluster_time??"")-Date.parse(r.
started_at??""))/1e3))]}))(s))}}),t&&n(p,{children:[n(bo,{of:t}),n(yo,{of:t})]}),e.flatMap(s=>Fi(s).map(r=>n(k,{tone:"wa\
rn",children:[s.name,": ",r]})))]})}function ws(){let e=te("audit"),t=v(async s=>e?ao(s):{},[],et).data,o=v(Lt,[],5*F);return n(
T,{of:v(Oi,[],F),children:s=>{let{nodes:r}=s.at(-1),i=co(r,t),[a,c]=[W(r),ds(o.data?.hooks??[],s,lo(i,r))],d=n(uo,{of:i,
nodes:r});return n(p,{children:[n(k,{tone:a?.leader_id?c.length?"warn":"good":"bad",children:[a?a.leader_id?`${a.leader_id}\
 leads, in term ${a.term}.`:"The cluster has no leader.":Be(r)+".",c.length>0&&` ${$(c.length,"alert")} would fire.`]}),
n(ji,{alerts:c,backups:d,hooksError:o.error}),a&&n(p,{children:[n(jn,{of:a}),n(Fn,{of:a})]}),n(Di,{history:s}),a&&a.members.
length>C.nodes.length&&n("p",{class:"soft",children:["Charts, disks and certificates are those of ",r.map(m=>m.name).join(
", ")," only, and only a leader measures commits. ",n("code",{children:"tidemark console"})," shows all nodes."]}),n(Hi,
{nodes:r}),a&&n(vs,{of:a}),n(Rt,{of:a}),a&&n(b,{title:"Cluster",children:n(Q,{of:{Id:n("code",{children:a.cluster_id}),Epoch:a.
epoch,"Commit index":g(a.commit_index),Clock:n(S,{of:a.cluster_time}),"Restore point":d}})})]})}})}var Ss="20",lt=(e="0")=>e==="0"?"":e;function So(e){let t=[e.max_age&&`older than ${N(e.max_age)}`,e.max_messages!=="0"&&
`beyond the newest ${g(e.max_messages)}`,e.max_bytes!=="0"&&`beyond ${B(e.max_bytes)}`,e.acked_by_all&&"delivered to all\
 readers",e.acked_by.length&&`delivered to ${e.acked_by.join(", ")}`].filter(Boolean).join(" and ");return[t?`Trims what\
 is ${t}.`:"Trims nothing.",e.keep_at_least!=="0"&&`Keeps at least ${g(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes c\
ursors that are idle for ${N(e.cursor_max_idle)}.`,e.compact_revisions_after&&`Compacts revisions after ${N(e.compact_revisions_after)}\
.`,e.archive_after&&`Archives what is older than ${N(e.archive_after)}, but for the newest ${g(lt(e.keep_hot)||Ss)}.`].filter(
Boolean).join(" ")}async function To(e,t){let o=await _("TimelineService/SetPolicy",{policy:e,dry_run:!0},t);return`It w\
ould trim ${o.truncated?"at least ":""}${$(o.messages_trimmed,"message")} in ${g(o.timelines_trimmed)} of ${$(o.timelines_seen,
"timeline")}.`}var Ts={hours:{label:"Trim what is older than, in hours",hint:"720, or 30d"},messages:{label:"and beyond \
the newest so many messages"},keep:{label:"Always keep so many"},archive:{label:"Archive what is older than, in hours",hint:"\
720, or 30d"},hot:{label:"but for the newest so many messages",hint:Ss}},ks={prefix:{label:"Prefix",hint:"conv/",required:!0},
...Ts},Ui=e=>({hours:nt(e.max_age),messages:lt(e.max_messages),keep:lt(e.keep_at_least),archive:nt(e.archive_after),hot:lt(
e.keep_hot)}),wo=(e,t)=>({...t,prefix:t?.prefix??e.prefix,max_age:e.hours?ot(e.hours):void 0,max_messages:e.messages||void 0,
keep_at_least:e.keep||void 0,archive_after:e.archive?ot(e.archive):void 0,keep_hot:e.hot||void 0});function ko(e,t,...o){
let s=Object.entries({"max-age":De(e.hours??""),"max-messages":e.messages,"keep-at-least":e.keep,"archive-after":De(e.archive??
""),"keep-hot":e.hot,"max-bytes":lt(t?.max_bytes),"cursor-max-idle":nt(t?.cursor_max_idle),"compact-revisions-after":nt(
t?.compact_revisions_after)}).map(([i,a])=>!!a&&`--${i}=${a}`),r=t?.acked_by.map(i=>`--acked-by=${i}`)??[];return R("pol\
icy","set",t?.prefix??(e.prefix||"PREFIX"),...s,t?.acked_by_all&&"--acked-by-all",...r,...o)}async function xs(e,t){let{
max_age:o,max_messages:s,max_bytes:r,cursor_max_idle:i,compact_revisions_after:a,archive_after:c}=e;if(![o,s,r,i,a,c].some(
m=>parseFloat(m??""))&&!e.acked_by_all&&!e.acked_by?.length)throw new Error("give an age or a number of messages");return await _(
"TimelineService/SetPolicy",{policy:e},t),"The policy is set."}var As="A retry of an archived message may be recognised \
only by its client time.",Gi=n(p,{children:[n(O,{verb:"policy",title:"Try a policy",effect:"This changes nothing.",fields:ks,
command:e=>ko(e,void 0,"--dry-run"),run:async(e,t)=>To(wo(t),e)}),n(O,{verb:"policy",title:"Set a policy",fields:ks,command:e=>ko(
e),effect:`It replaces the whole policy of the prefix. What it trims is gone for good, so try it first.
        ${As}`,run:async(e,t)=>{let{policies:o}=await _("TimelineService/ListPolicies",{},e);if(!t.archive&&o.some(s=>s.
prefix===t.prefix&&s.archive_after))throw new Error("the present policy archives, and this one would end that: use Edit \
in its row");return xs(wo(t),e)}})]}),Wi=({of:e})=>n(O,{label:"Edit",title:`Edit the policy of ${e.prefix||"all timeline\
s"}`,fields:Ts,values:Ui(e),command:t=>ko(t,e),effect:`Conditions without a field here stay. What the policy trims is go\
ne for good. ${As}`,run:async(t,o)=>xs(wo(o,e),t)}),zi=({prefix:e})=>n(O,{label:"Remove",title:`Remove the policy of ${e||
"all timelines"}`,effect:"A policy with a shorter prefix then applies, and may trim more. What is archived stays there.",
command:()=>R("policy","remove",e),run:t=>_("TimelineService/SetPolicy",{policy:{prefix:e}},t).then(()=>"It is removed.")}),
Ns=()=>n(b,{title:"Retention",tools:Gi,children:[n("p",{class:"soft",children:"The policy with the longest prefix holds,\
 alone. You see those that you may set."}),n(T,{of:v(e=>_("TimelineService/ListPolicies",{},e)),children:({policies:e})=>n(
x,{name:"Policies",rows:e,id:t=>t.prefix,columns:{Prefix:({prefix:t})=>n("a",{href:U("timelines",{prefix:t}),children:t||
"all timelines"}),Conditions:So,Actions:t=>n("div",{class:"row",children:[n(Wi,{of:t}),n(zi,{prefix:t.prefix})]})}})})]});var xo=e=>e.server_time?$e(e.server_time):0n,Ao=e=>`${e.timeline}\0${BigInt(e.seq_id).toString(16).padStart(16,"0")}`,Rs=(e,t)=>Number(
xo(t)-xo(e))||wt(Ao(t),Ao(e)),Vi=(e,t)=>t.score-e.score||Rs(e,t);function Ki(e){let t=new Uint8Array([...new Uint8Array(
16),...ge(Ao(e))]),o=new DataView(t.buffer);return o.setFloat64(0,e.score),o.setBigInt64(8,xo(e)),be(t).replaceAll("+","\
-").replaceAll("/","_").replaceAll("=","")}function Cs(e,t,o){if(e.length===1)return e[0];let s=e.flatMap(l=>l.hits).sort(
t?Vi:Rs),r=s.slice(0,o),i=s.length>o||e.some(l=>l.next_page_token),a=e.some(l=>l.rebuilding),[c,d]=[e.map(l=>l.total),e.
map(l=>l.indexed_prefix)],m=e.flatMap(l=>l.indexed_since??[]);return{hits:r,rebuilding:a,next_page_token:i&&r.length?Ki(
r.at(-1)):"",total:c.includes(void 0)?void 0:String(c.reduce((l,h)=>l+BigInt(h),0n)),lag:a?void 0:`${Math.max(...e.map(l=>parseFloat(
l.lag??"0")))}s`,indexed_prefix:d.includes("")?"":d.join(" or "),indexed_since:m.sort((l,h)=>Number($e(h)-$e(l)))[0]}}var[Ps,$s]=[C.search_urls??[],20],Ji=({found:e,shown:t})=>n(p,{children:[n(k,{tone:e.rebuilding?"warn":"",children:[e.total!==
void 0&&`${$(e.total,"hit")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${N(
e.lag)} behind.`,e.indexed_prefix&&` It has only timelines that begin with ${e.indexed_prefix}.`,e.indexed_since&&n(p,{children:[
" It has only messages since ",n(S,{of:e.indexed_since}),"."]})]}),n(x,{name:"Hits",rows:e.hits,empty:"Nothing that you \
may read matches.",columns:{Timeline:o=>n(z,{id:o.timeline}),SeqId:o=>o.seq_id!=="0"&&n(ne,{timeline:o.timeline,seq:o.seq_id}),
Time:o=>n(S,{of:o.server_time}),Sender:o=>o.sender,Text:o=>t||o.seq_id==="0"?n("span",{class:"payload",children:o.snippet.
map(({text:s,match:r})=>r?n("mark",{children:s}):s)}):n("span",{class:"soft",children:"masked"})}})]});function Yi({params:e}){
let[t,o]=A(!1),{token:s,buttons:r}=G(e),{query:i,prefix:a,sender:c,type:d,timelines:m,best:l}=e,h={query:i,prefix:a,sender:c,
type:d,timelines:!!m,page_size:$s,page_token:s,order:l?"SEARCH_ORDER_SCORE":"SEARCH_ORDER_NEWEST"},f=v(async I=>{let P=async L=>JSON.
parse(await _e(L.replace(/\/$/,"")+"/tidemark.v1.SearchService/Search",h,I));return Cs(await Promise.all(Ps.map(P)),!!l,
$s)},[h]),u=(I,P)=>n(Z,{on:!!e[I],set:L=>j("search",{...e,[I]:L?"1":""}),children:P}),y=n(p,{children:[u("best","Best fi\
rst"),u("timelines","Find timelines"),n(Z,{on:t,set:o,children:"Show payloads"})]});return n(b,{title:"Hits",tools:y,children:[
n(T,{of:f,children:I=>n(Ji,{found:I,shown:t})}),r(f.data?.next_page_token)]})}function Es({params:e}){return Ps.length?n(
p,{children:[n(V,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},prefix:{label:"Prefix"},sender:{label:"Sende\
r"},type:{label:"Type"}},values:e,button:"Search",send:t=>j("search",{...e,...t})}),Object.keys(e).length>0&&n(Yi,{params:e})]}):
n(k,{children:["No search server is known. Start one, and give its address with ",n("code",{children:"--search-url"}),"."]})}var Xi=1e3;async function Zi({id:e,from:t,before:o},s){if(o)return{before_seq_id:o};if(!t)return{newest:!0};if(/^\d+$/.test(
t))return{from_seq_id:t};let r=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(t);if(r){
let[,c,d="00:00",m="Z"]=r;return{from_time:new Date(`${c}T${d}${m.replace(" UTC","Z")}`).toISOString()}}let i={timeline:e,
message_id:t,without_content:!0},{message:a}=await _("TimelineService/Get",i,s);return{from_seq_id:a.seq_id}}async function Qi(e,t,o,s){
let r=await Zi(e,s);r.from_seq_id&&BigInt(r.from_seq_id)<BigInt(t.first_seq_id)&&(r.from_seq_id=t.first_seq_id);let i={timeline:t.
timeline,limit:q,max_bytes:262144,without_content:!o};return _("TimelineService/Read",{...i,...r},s)}function ea({params:e,
page:t,head:o,shown:s}){let[r,i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],c=r>BigInt(o.first_seq_id),d=i>
0n&&i<BigInt(o.last_seq_id);return n(p,{children:[n("div",{class:"row",children:[n("button",{disabled:!e.from&&!e.before,
onClick:()=>j("timeline",{id:a}),children:"Newest"}),n("button",{disabled:!d,onClick:()=>j("timeline",{id:a,from:String(
i+1n)}),children:"Newer"}),n("button",{disabled:!c,onClick:()=>j("timeline",{id:a,before:String(r)}),children:"Older"}),
n("button",{disabled:!c,onClick:()=>j("timeline",{id:a,from:o.first_seq_id}),children:"Oldest"})]}),n(x,{name:"Messages",
rows:t.messages.toReversed(),id:m=>m.seq_id,columns:{SeqId:m=>n(ne,{timeline:o.timeline,seq:m.seq_id}),Time:m=>n(S,{of:m.
server_time}),Sender:m=>m.sender,Type:m=>m.type,Content:m=>n(Ee,{of:m,shown:s})}}),!c&&BigInt(o.first_seq_id)>1n&&n(k,{children:[
"Everything before #",o.first_seq_id," is gone: it was trimmed, deleted with an earlier timeline of this name, or left o\
ut of an import. To a participant, what precedes its join is gone too. There are no other gaps in a timeline."]})]})}function ta({
timeline:e}){let[t,o]=A(),{token:s,buttons:r}=G(t),i=v(a=>_("TimelineService/ListCursors",{timeline:e,read_at_least:t,page_size:q,
page_token:s},a),[t,s]);return n(b,{title:"Cursors",children:[n(V,{fields:{n:{label:"Who has read up to SeqId"}},button:"\
Ask",send:a=>o(a.n||void 0)}),n(T,{of:i,children:({cursors:a})=>n(x,{name:"Cursors",rows:a,empty:"Nobody.",columns:{Reader:c=>c.
reader,Delivered:c=>g(c.delivered_seq_id),Read:c=>g(c.read_seq_id),Updated:c=>n(S,{of:c.updated_at})}})}),r(i.data?.next_page_token)]})}
function oa({timeline:e}){let{token:t,buttons:o}=G(),s=v(r=>_("TimelineService/ListRecipients",{timeline:e,page_size:q,page_token:t},
r),[t]);return n(b,{title:"Recipients",children:[n(T,{of:s,children:r=>n(p,{children:[n("p",{children:[$(r.count,"recipi\
ent"),", in version ",r.version," of the set."]}),n("div",{class:"row",children:r.inboxes.map(i=>n(z,{id:i}))})]})}),o(s.
data?.next_page_token)]})}function na({timeline:e}){let[t,o]=A(!1),s=v(async r=>{let{policies:i}=await _("TimelineServic\
e/ListPolicies",{},r),a=i.findLast(({prefix:c})=>e.startsWith(c)&&(c||e[0]!=="_"));return{policy:a,effect:a&&t?await To(
{...a,prefix:e},r):""}},[t]);return n(b,{title:"Retention",children:n(T,{of:s,children:({policy:r,effect:i})=>r?n(p,{children:[
n(Q,{of:{"Policy of":r.prefix||"all timelines",Conditions:So(r)}}),i?n(k,{children:["Of the timelines whose ids begin wi\
th ",e,": ",i]}):n("div",{children:n("button",{onClick:()=>o(!0),children:"What would it trim?"})})]}):n("p",{children:"\
No policy that you may see applies."})})})}var sa=e=>!/^(inbox\/|_)/.test(e),Ms=(e,t="")=>/^[1-9]\d*$/.test(t)&&`${e} ${N(
t)}`,Os=e=>[e.first_seq_id,e.last_seq_id,e.count].join();function Ls({params:e}){let{id:t="",from:o,before:s}=e,[[r,i],[
a,c]]=[A(!1),A(!1)],d=v(async(f,u)=>{let y=(await _("TimelineService/GetTimeline",{timeline:t,without_content:!r},f)).timeline,
I=u&&Os(u.head)===Os(y);return{head:y,page:I?u.page:await Qi(e,y,r,f)}},[o,s,r],a&&!o&&!s?Xi:0),m=d.data?.head;return n(
p,{children:[n(b,{title:"Messages",tools:n(p,{children:[n(Z,{on:a&&!o&&!s,set:f=>(c(f),j("timeline",{id:t})),children:"L\
ive"}),n(Se,{verb:"read",timeline:t,on:r,set:i})]}),children:[n(V,{fields:{from:{label:"From SeqId, time or message id",
hint:"2026-12-24 18:00"}},values:{from:o},button:"Go",send:f=>j("timeline",{id:t,...f})}),n(T,{of:d,children:f=>n(ea,{params:e,
shown:r,...f})})]}),sa(t)&&n(es,{timeline:t}),n("div",{class:"columns",children:[m&&n(b,{title:"Head",children:n(Q,{of:{
Holds:`${$(m.count,"message")}, ${B(m.bytes)}`,SeqIds:`${g(m.first_seq_id)} to ${g(m.last_seq_id)}`,Created:n(S,{of:m.created_at}),
Timer:Ms("new messages disappear after",m.attributes["tidemark.timer"]),Lifetime:Ms("all messages are deleted after",m.attributes["\
tidemark.lifetime"]),Digest:r&&n("code",{children:ke(m.digest)}),Attributes:Ct(m.attributes)&&n("span",{class:"payload",
children:Ct(m.attributes)})}})}),n(na,{timeline:t}),n(ta,{timeline:t}),n(oa,{timeline:t})]})]})}var Is=new Map([["id","TIMELINE_ORDER_UNSPECIFIED"],["messages","TIMELINE_ORDER_MESSAGES"],["size","TIMELINE_ORDER_BYTES"],
["activity","TIMELINE_ORDER_ACTIVITY"]]);async function qs(e,t,o){try{return await _("TimelineService/ListTimelines",{...e,
without_content:!0},o)}catch(s){let r=s instanceof D&&s.transient;throw t&&r?new Error(`${s.message}. Ask again, or give\
 a longer prefix`):s}}function ra({prefix:e}){let t=v(o=>qs({prefix:e,count_only:!0},!0,o));return n(T,{of:t,children:o=>n(
"span",{role:"status",children:$(o.count,"timeline")})})}function Bs({params:{prefix:e,by:t="id"}}){let[[o,s],[r,i]]=[A(),
A(0)],{token:a,buttons:c}=G(e,t),d={prefix:e,order:Is.get(t),page_size:q,page_token:a},m=v(f=>qs(d,t!=="id",f),[d,r]),l=o&&
o.prefix===e?n(ra,{prefix:e},e):n("button",{onClick:()=>s({prefix:e}),children:"Count them"}),h=f=>f===t?i(r+1):j("timel\
ines",{prefix:e,by:f});return n(p,{children:[n(V,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"\
List",send:f=>j("timelines",f)}),n(b,{title:e?`Beginning with ${e}`:"All that you may see",tools:l,children:[n("div",{class:"\
row",children:[n("span",{class:"soft",children:"Sort by"}),[...Is.keys()].map(f=>n(Z,{on:f===t,set:()=>h(f),children:f}))]}),
n("small",{class:"soft",children:"To count, and for each page in another order than by id, the node looks at each timeli\
ne with the prefix."}),n(T,{of:m,children:({timelines:f})=>n(x,{name:"Timelines",rows:f,columns:{Timeline:u=>n(z,{id:u.timeline}),
Messages:u=>g(u.count),Size:u=>B(u.bytes),"Last SeqId":u=>g(u.last_seq_id),"Last entry":u=>n(S,{of:u.last_server_time})}})}),
c(m.data?.next_page_token)]})]})}function No(e){me.set(e),location.reload()}function Ds({problem:e}){let[t,o]=A(e??(me.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?No(r):o("that is no key or token");return n("main",{class:"narrow",children:[
n("h1",{children:"Tidemark"}),n(b,{title:"Sign in",children:[t&&n(k,{tone:"bad",children:["Not signed in: ",t,"."]}),n(V,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),C.oidc_issuer&&
n("button",{onClick:()=>_n().catch(r=>o(r.message)),children:["Sign in at ",new URL(C.oidc_issuer).host]}),n("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var js=new Map([["overview",["Overview",ws]],["members",["Members",bs]],["timelines",["Timelines",Bs]],["timeline",["Tim\
eline",Ls,"timelines"]],["conversations",["Conversations",ts]],["message",["Message",ys]],["search",["Search",Es]],["dev\
ices",["Devices",ss]],["hooks",["Hooks",fs]],["changes",["Changes",os]],["policies",["Policies",Ns]],["archive",["Archiv\
e",Dn]],["access",["Keys and grants",In]],["trail",["Audit trail",zn]],["backups",["Backups",Kn]],["runbook",["Runbooks",
kn,"overview"]]]);function ia({caller:e}){let{page:t,params:o}=an(),[s,r]=A(),[i,a,c=t]=js.get(t)??["No such page",()=>null],
d=t==="timeline"?`${i} ${o.id??""}`:i,m=he(null);return re(()=>{document.title=`${d} \xB7 Tidemark`,m.current.focus()},[
d]),n(ae.Provider,{value:{caller:e,ask:r},children:[n("div",{class:"shell",children:[n("header",{children:[n("button",{class:"\
skip",onClick:()=>m.current.focus(),children:"Skip to the content"}),n("div",{class:"brand",children:[n("img",{src:"icon\
.svg",alt:"",width:"24",height:"24"}),"Tidemark"]}),n("nav",{"aria-label":"Pages",children:[...js].map(([l,[h,,f]])=>!f&&
n("a",{href:U(l),"aria-current":l===c?"page":void 0,children:h}))}),n("div",{class:"caller row",children:[n("span",{class:"\
soft",children:e.method==="anonymous"?"Nobody has to sign in":`${e.principal}, by ${e.method}`}),me.get()&&n("button",{onClick:()=>No(
""),children:"Sign out"})]})]}),n("main",{children:[n("h1",{ref:m,tabIndex:-1,children:d}),n(Sn,{quiet:c==="overview"||c===
"members"}),n(a,{params:o},d)]})]}),s&&n(cn,{action:s,closed:()=>r(void 0)})]})}function aa({problem:e}){let[t,o]=A(!!e);
re(()=>addEventListener("refused",()=>o(!0)),[]);let s=v(r=>_("AccessService/WhoAmI",{},r));return t?n(Ds,{problem:e}):s.
data?n(ia,{caller:s.data}):n("main",{class:"narrow",children:[n("h1",{children:"Tidemark"}),n(T,{of:s,children:()=>null})]})}
var ca=await gn().then(()=>{},e=>e.message);Go(n(aa,{problem:ca}),document.getElementById("app"));
